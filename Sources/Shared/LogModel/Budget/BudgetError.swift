/// Why a ``Budget`` has stopped a unit of work.
public enum BudgetError: Error, Equatable, Sendable, CustomStringConvertible {
    /// The client has disconnected, or the server is stopping.
    case cancelled
    case timedOut
    /// Other work holds the memory; a retry can succeed.
    case busy(setting: String)
    /// The work would not fit into an idle server either.
    case tooLarge(setting: String, limit: Int)
    /// One regular expression match, which cannot be interrupted, would take too long.
    case regexTooSlow(textBytes: Int)

    public var description: String {
        switch self {
        case .cancelled: "the request was cancelled by the client"
        case .timedOut: "the deadline has passed"
        case .busy(let setting): "the server is low on memory (\(setting)), try again later"
        case .tooLarge(let setting, let limit): "the request needs more than the \(limit) bytes of memory that \(setting) leaves for it"
        case .regexTooSlow(let bytes):
            "a regular expression is too complex for a text of \(bytes) bytes (limit: \(Regex2.stepsMax) steps per match): "
                + "simplify its counted repetitions, or exclude long lines with a line filter"
        }
    }
}
