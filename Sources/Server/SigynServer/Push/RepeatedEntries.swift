import LogModel
import LogScan
import LokiAPI
import TenantData

/// Keeps the equal entries of a second that two pushes divide.
///
/// Each push numbers its equal entries from zero, so deduplication would keep only the larger part.
/// A push that goes beyond the stored entries is no retry, and continues the numbers.
struct RepeatedEntries: Sendable {
    private struct Content: Hashable {
        let line: ArraySlice<UInt8>
        let metadata: ArraySlice<UInt8>

        init(_ row: Int, of columns: EntryColumns) {
            line = columns.lines[columns.lineRange(row)]
            metadata = columns.metadata[columns.metadataRange(row)]
        }
    }

    /// The first two whole seconds of a stream that has equal entries.
    private struct Seconds {
        let stream: PushedEntries.Stream
        let first: Timestamp
        /// Nil if all entries are in the first.
        let next: Timestamp?
    }

    private static let second = Timestamp.nanosecondsPerSecond
    /// Equal entries have moved by less than this many nanoseconds.
    private static let offsetsMax: Int64 = 100_000
    private static let streamsMax = 1024

    let neighbours: StoredNeighbours

    /// - Parameter entries: validated, with their equal entries a nanosecond apart.
    func apply(to entries: inout PushedEntries, tenant: String) async {
        let columns = entries.columns
        let divided = entries.streams.compactMap { Self.seconds(of: $0, in: columns) }.prefix(
            Self.streamsMax)
        if divided.isEmpty { return }
        let limit = RowDemand.Limit(rows: Int(Self.offsetsMax), isNewestFirst: false)
        let requests = divided.flatMap { seconds in
            [seconds.first, seconds.next ?? seconds.first.saturatingAdd(Self.second)].map {
                StoredNeighbours.Request(
                    labels: seconds.stream.labels, time: Self.moved($0), limit: limit)
            }
        }
        guard let found = await neighbours.rows(for: requests, tenant: tenant) else { return }
        var times = columns.timestamps
        for (position, seconds) in divided.enumerated() {
            let (first, next) = (found[2 * position], found[2 * position + 1])
            if Self.isNew(seconds, in: columns, storedFirst: first, storedNext: next) {
                Self.move(&times, of: seconds, in: columns, behind: first)
            }
        }
        if times != columns.timestamps { entries.setTimestamps(times) }
    }

    private static func seconds(of stream: PushedEntries.Stream, in columns: EntryColumns)
        -> Seconds?
    {
        let times = columns.timestamps[stream.rows]
        guard times.first?.isMultiple(of: second) == true, let first = times.min(),
            first.isMultiple(of: second), times.contains(where: { $0 % second == 1 })
        else { return nil }
        let next = times.lazy.filter { $0 > first && $0.isMultiple(of: second) }.min()
        return Seconds(stream: stream, first: first, next: next)
    }

    /// A push within one second cannot be told from a retry if all of its entries are stored.
    private static func isNew(
        _ seconds: Seconds, in columns: EntryColumns, storedFirst: EntryColumns,
        storedNext: EntryColumns
    ) -> Bool {
        guard let next = seconds.next else {
            let stored = Dictionary(grouping: 0..<storedFirst.count) {
                Content($0, of: storedFirst)
            }
            let pushed = Dictionary(grouping: rows(of: seconds.first, in: seconds.stream, columns))
            {
                Content($0, of: columns)
            }
            return storedNext.isEmpty && pushed.contains { $1.count > stored[$0]?.count ?? 0 }
        }
        let known = Set((0..<storedNext.count).map { Content($0, of: storedNext) })
        return !rows(of: next, in: seconds.stream, columns).contains {
            known.contains(Content($0, of: columns))
        }
    }

    private static func moved(_ time: Timestamp) -> TimeRange {
        TimeRange(start: time, end: time.saturatingAdd(offsetsMax))
    }

    private static func rows(
        of time: Timestamp, in stream: PushedEntries.Stream, _ columns: EntryColumns
    ) -> [Int] {
        stream.rows.filter { moved(time).contains(columns.timestamps[$0]) }
    }

    /// A line that neither part repeats is the same line, as for any other timestamp.
    private static func move(
        _ times: inout [Timestamp], of seconds: Seconds, in columns: EntryColumns,
        behind stored: EntryColumns
    ) {
        var counts: [Content: Int64] = [:]
        for row in 0..<stored.count {
            let content = Content(row, of: stored)
            if stored.timestamps[row] - seconds.first == counts[content] ?? 0 {
                counts[content, default: 0] += 1
            }
        }
        let pushed = rows(of: seconds.first, in: seconds.stream, columns).filter {
            !columns.withMetadata(of: $0..<$0 + 1, JoinTag.mayReplace)
        }
        for (content, rows) in Dictionary(grouping: pushed, by: { Content($0, of: columns) }) {
            guard let count = counts[content], count > 1 || rows.count > 1,
                times[rows[0]] == seconds.first
            else { continue }
            for row in rows { times[row] = times[row].saturatingAdd(count) }
        }
    }
}
