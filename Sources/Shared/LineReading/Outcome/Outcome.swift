/// How a request or a job has ended, as one entry says it.
public struct Outcome: Equatable, Sendable {
    public enum Kind: UInt8, CaseIterable, Sendable {
        case request
        /// A request of a health check.
        case probe
        /// A queue's task, a scheduled run or a function's invocation.
        case job

        public var name: StaticString {
            switch self {
            case .request: "request"
            case .probe: "probe"
            case .job: "job"
            }
        }
    }

    public enum Result: UInt8, CaseIterable, Sendable {
        case ok
        /// The caller was at fault.
        case rejected
        case failed
        /// The caller gave up before the response.
        case abandoned

        public var name: StaticString {
            switch self {
            case .ok: "ok"
            case .rejected: "rejected"
            case .failed: "failed"
            case .abandoned: "abandoned"
            }
        }
    }

    public var kind: Kind
    public var result: Result
    /// Nil if the entry has no duration.
    public var microseconds: Int64?

    public init(_ kind: Kind, _ result: Result, microseconds: Int64? = nil) {
        self.kind = kind
        self.result = result
        self.microseconds = microseconds
    }

    /// Returns whether its entry is an error; nil if the level and the words decide that.
    ///
    /// - Parameter isBare: see ``OutcomeReader/isBare``.
    public func isError(isBare: Bool) -> Bool? {
        if result == .failed { return true }
        return result == .rejected && isBare ? false : nil
    }
}
