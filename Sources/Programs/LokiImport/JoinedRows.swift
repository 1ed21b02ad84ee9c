import LogModel
import LokiAPI

/// Finds the rows of the source that the target has joined, after an agent has sent them to both.
struct JoinedRows {
    /// An entry that has a row began at most this long before it.
    static let lookBack = 10 * Timestamp.nanosecondsPerSecond

    /// The positions of the rows that are lines of a stored entry.
    private(set) var found: Set<Int> = []
    /// How many fewer entries the target has for them.
    private(set) var savedEntries = 0

    private let rows: [LogRow]
    private let byStream: [Labels: [Int]]

    /// - Parameter rows: ascending; all that the source has in their time range.
    init(_ rows: [LogRow]) {
        self.rows = rows
        byStream = Dictionary(grouping: rows.indices) { ImportedRow.agentLabels(rows[$0].labels) }
    }

    /// - Parameter stored: an entry of the target that equals no row.
    mutating func add(stored: LogRow) {
        let lines = Self.lines(of: stored)
        guard lines.count > 1, let first = rows.first,
            let stream = byStream[ImportedRow.agentLabels(stored.labels)]
        else { return }
        let time = stored.entry.time
        let start = stream.partition { rows[$0].entry.time < time }
        let end = stream.partition { rows[$0].entry.time <= time.saturatingAdd(Self.lookBack) }
        let candidates = stream[start..<end]
        if time >= first.entry.time {
            let matched = match(lines[...], among: candidates)
            // The rows may end before the entry does.
            guard let leader = matched.first, rows[leader].entry.time == time else { return }
            return note(matched, savedEntries: matched.count - 1)
        }
        // The entry began in an earlier batch, so the stream's first rows may be its last lines.
        let leading = candidates.prefix(lines.count - 1).map { Self.lines(of: rows[$0]).first }
        let count =
            (0...leading.count).last { leading.prefix($0).elementsEqual(lines.suffix($0), by: ==) }
            ?? 0
        note(Array(candidates.prefix(count)), savedEntries: count)
    }

    private mutating func note(_ positions: [Int], savedEntries saved: Int) {
        found.formUnion(positions)
        savedEntries += saved
    }

    /// Returns the rows that have the first lines, in order. Other writers' rows may lie between.
    private func match(_ lines: ArraySlice<ArraySlice<UInt8>>, among candidates: ArraySlice<Int>)
        -> [Int]
    {
        var rest = lines
        var matched: [Int] = []
        for position in candidates where !found.contains(position) {
            guard let line = rest.first else { break }
            guard Self.lines(of: rows[position]) == [line] else { continue }
            matched.append(position)
            rest.removeFirst()
        }
        return matched
    }

    private static func lines(of row: LogRow) -> [ArraySlice<UInt8>] {
        let text = row.entry.line.last == 0x0A ? row.entry.line.dropLast() : row.entry.line[...]
        return text.split(separator: 0x0A, omittingEmptySubsequences: false)
    }
}
