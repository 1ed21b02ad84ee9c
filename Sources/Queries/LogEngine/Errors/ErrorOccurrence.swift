import LogModel
import LogQL
import LogScan

/// One line of a group of errors, and the cursors of its neighbors.
public struct ErrorOccurrence: Sendable {
    /// `TIME-INDEX`: a timestamp, and the number of the group's earlier entries at that timestamp.
    public struct Cursor: Sendable, CustomStringConvertible {
        fileprivate let time: Timestamp
        fileprivate let index: Int

        public var description: String { "\(time)-\(index)" }
    }

    private static let firstWindow = 60 * Timestamp.nanosecondsPerSecond
    private static let windowGrowth: Int64 = 16

    public let line: TailLine
    public let cursor: Cursor
    public private(set) var older: Cursor?
    public private(set) var newer: Cursor?

    /// Returns the occurrence at or before a cursor, or else the oldest; nil if there is none.
    public static func read(
        _ key: ErrorKey, at wanted: Cursor, _ triage: ErrorTriage
    ) async throws(QueryError) -> ErrorOccurrence? {
        guard let span = try await triage.spans(of: [key])[key] else { return nil }
        let scan = try ErrorScan(key.query, context: triage.context)
        let upToWanted = TimeRange(
            first: span.first, last: max(span.first, min(span.last, wanted.time)))
        guard let last = try await nearest(in: upToWanted, .backward, scan) else { return nil }
        let time = last.time
        var index = time < wanted.time ? last.index : 0
        if time == wanted.time { index = min(wanted.index, last.index) }

        let isEarly = 2 * index < last.index
        let found = try await triage.line(
            of: key.query, at: time, skipping: isEarly ? index : last.index - index,
            direction: isEarly ? .forward : .backward)
        guard var line = found else { return nil }
        line.entry.parsed = Labels()

        var occurrence = ErrorOccurrence(line: line, cursor: Cursor(time: time, index: index))
        if index > 0 {
            occurrence.older = Cursor(time: time, index: index - 1)
        } else {
            let before = TimeRange(start: span.first, end: time)
            occurrence.older = try await nearest(in: before, .backward, scan)
        }
        if index < last.index {
            occurrence.newer = Cursor(time: time, index: index + 1)
        } else if time < span.last {
            let after = TimeRange(first: time + 1, last: span.last)
            occurrence.newer = try await nearest(in: after, .forward, scan)
        }
        return occurrence
    }

    /// Returns the first occurrence in a direction. It searches windows of growing length.
    private static func nearest(
        in range: TimeRange, _ direction: LogDirection, _ scan: ErrorScan
    ) async throws(QueryError) -> Cursor? {
        var rest = range
        var length = firstWindow
        while !rest.isEmpty {
            var window = rest
            if direction == .forward {
                window.end = min(rest.end, rest.start.saturatingAdd(length))
                rest.start = window.end
            } else {
                window.start = max(rest.start, rest.end.saturatingSubtract(length))
                rest.end = window.start
            }
            var span = ErrorSpan()
            var countAtLast = 0
            try await scan.forEach(in: window) { _, _, _, times in
                if times.last ?? .min > span.last { countAtLast = 0 }
                span.merge(ErrorSpan(times, version: ""))
                countAtLast += times.endIndex - times.partition { $0 < span.last }
            }
            if countAtLast > 0 {
                if direction == .forward { return Cursor(time: span.first, index: 0) }
                return Cursor(time: span.last, index: countAtLast - 1)
            }
            length = min(length, .max / windowGrowth) * windowGrowth
        }
        return nil
    }
}

extension ErrorOccurrence.Cursor {
    /// Also reads `newest`, `oldest` and a timestamp.
    public init?(parsing text: String) {
        if text == "newest" || text == "oldest" {
            self.init(time: text == "newest" ? .max : .min, index: 0)
            return
        }
        guard let match = text.wholeMatch(of: /(-?\d{1,19})(?:-(\d{1,9}))?/),
            let time = Timestamp(match.1)
        else { return nil }
        self.init(time: time, index: match.2.flatMap { Int($0) } ?? .max)
    }
}
