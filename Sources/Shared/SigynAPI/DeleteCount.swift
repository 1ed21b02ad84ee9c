import LogModel

/// The response of `/sigyn/api/v1/delete/count`: what a delete request would erase, from its start
/// up to ``next``.
public struct DeleteCount: APIResponse {
    public var lines = 0
    /// Lines that the same query shows with `__error__`, and that are kept.
    public var failedLines = 0
    /// The exclusive end for the request: the given one, but no later than the present or the
    /// newest counted line require.
    public var end: WireTime
    /// The `start` of the next page; nil on the last.
    @Nullable public var next: WireTime?
    public var warnings: [String] = []

    public init(end: Timestamp, next: Timestamp? = nil) {
        self.end = WireTime(parameter: end)
        self.next = next.map { WireTime(parameter: $0) }
    }

    /// Adds the following page.
    public mutating func add(_ page: DeleteCount) {
        lines &+= page.lines
        failedLines &+= page.failedLines
        if page.end.nanoseconds > end.nanoseconds { end = page.end }
        next = page.next
        for warning in page.warnings where !warnings.contains(warning) { warnings.append(warning) }
    }
}
