import LogModel

/// An error that only says that a request or a job has failed, without an exception or a reason.
///
///     GET /cart 500     Completed 500 Internal Server Error in 18ms     class=MailJob … INFO: fail
///
/// For a line, see ``OutcomeReader/isBare``.
public enum BareFailure {
    /// Whether this is the `error_title` of such errors.
    public static func isTitle(_ title: String) -> Bool {
        if title == jobTitle || title == callTitle { return true }
        guard title.utf8.starts(with: requestTitle.utf8) else { return false }
        let status = title.utf8.dropFirst(requestTitle.utf8.count)
        return status.count == 3 && status.allSatisfy(Bytes.isDigit)
    }

    /// - Parameter status: nil for a job, and for a call of gRPC.
    public static func title(of kind: Outcome.Kind, status: Int?) -> String {
        status.map { requestTitle + String($0) } ?? (kind == .job ? jobTitle : callTitle)
    }

    /// Whether the line has the exception that pino-http makes up for a status of 500 or more.
    public static func hasPlaceholderError(_ line: UnsafeRawBufferPointer) -> Bool {
        line.end(of: #""message":"failed with status code 5"#) != nil
    }

    private static let requestTitle = "HTTP "
    private static let jobTitle = "job failed"
    private static let callTitle = "gRPC call failed"
}
