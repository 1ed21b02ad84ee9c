import LogModel

/// The next entries of a log query. All pages together have each entry exactly once, however many share a timestamp or a text.
///
/// Entries are ordered by time, then by stream, then as they were written.
public struct PageRequest: Sendable {
    /// With its time cut to what this page can contain.
    let log: LogQueryRequest
    /// The time of the whole query.
    let range: TimeRange
    /// Set if the page continues within a timestamp; it then ends there.
    let cursor: EntryCursor?
    /// After so long a page ends early, so that the client sees progress.
    public var patience = Duration.seconds(1)
    /// What earlier pages that ended early have scanned; it counts against `max_query_bytes_read`.
    public var scannedBytes = 0

    public init(_ request: LogQueryRequest, after cursor: EntryCursor? = nil) {
        var log = request
        (log.identifiesEntries, log.interval) = (true, 0)
        // One more tells whether the page ends within a timestamp.
        log.limit = min(request.limit, 1 << 20) + 1
        range = request.time
        if let cursor {
            let isForward = request.direction == .forward
            if isForward || cursor.id != nil { log.time.start = max(log.time.start, cursor.time) }
            if !isForward || cursor.id != nil { log.time.end = min(log.time.end, cursor.time.saturatingAdd(1)) }
        }
        self.cursor = cursor?.id == nil || log.time.isEmpty ? nil : cursor
        if let cursor, cursor.id != nil, log.time.isEmpty {
            log.time = PageRequest(request, after: EntryCursor(time: cursor.time)).log.time
        }
        self.log = log
    }

    public var plan: QueryPlan { get throws(QueryError) { try QueryPlan(log) } }
}

public struct EntryPage: Sendable {
    /// In the order of the request.
    public var lines: [TailLine] = []
    /// Nil: there are no more entries.
    public var next: EntryCursor?
    /// For ``PageRequest/scannedBytes``.
    public var scannedBytes = 0

    public init(lines: [TailLine] = [], next: EntryCursor? = nil) { (self.lines, self.next) = (lines, next) }
}
