import LogModel

/// The reason why a search has found nothing: the member `diagnosis` of `translate`.
public struct SearchDiagnosis: APIResponse {
    public let cause: String
    public let message: String
    @Nullable public var term: String?
    /// Searches to try instead.
    public let suggestions: [String]
    @Nullable private var start: WireTime?
    @Nullable private var end: WireTime?

    public init(
        cause: String, message: String, term: String?, suggestions: [String], range: TimeRange?
    ) {
        self.cause = cause
        self.message = message
        self.suggestions = suggestions
        self.term = term
        start = range.map { WireTime($0.start) }
        end = range.map { WireTime($0.end) }
    }

    /// A range that has logs.
    public var range: TimeRange? {
        guard let start, let end else { return nil }
        return TimeRange(start: start.nanoseconds, end: end.nanoseconds)
    }
}
