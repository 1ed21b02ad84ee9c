import AWS
import LogModel

/// The cause of one failed attempt of a source, and what an operator can do about it.
package struct SourceProblem: Sendable {
    /// For errors that usually end by themselves.
    static let longPatience = 120 * Timestamp.nanosecondsPerSecond

    let error: String
    let remedy: String
    /// How long attempts must keep failing before it is reported.
    var patience = 10 * Timestamp.nanosecondsPerSecond

    package init(_ error: String, remedy: String) {
        self.error = error
        self.remedy = remedy
    }

    /// - Parameter permissions: the IAM actions that the call needs.
    init(aws error: any Error, needs permissions: String) {
        let cause = error as? AWSError
        self.error = "\(error)"
        remedy =
            switch cause?.kind {
            case .denied: "Check that logship's AWS credentials are valid and allow \(permissions)"
            case .credentials: "Give logship an IAM role or other AWS credentials"
            case .unreachable, .unavailable: "Check the network, the endpoint and AWS's quotas"
            default: "Check the name and the region, or remove it from logship's configuration"
            }
        if cause?.kind == .unavailable { patience = Self.longPatience }
    }

    /// - Parameter isInvalid: it was downloaded, but cannot be decoded.
    static func object(_ error: String, isInvalid: Bool) -> SourceProblem {
        let remedy =
            isInvalid
            ? "Check the object's content, and the source's `format`"
            : "Check the object, and that logship has s3:GetObject and kms:Decrypt"
        return SourceProblem(error, remedy: remedy)
    }

    static func state(_ error: any Error) -> SourceProblem { state("\(error)") }

    static func state(_ error: String) -> SourceProblem {
        SourceProblem(error, remedy: "Free space in logship's state_dir, or make it writable")
    }
}
