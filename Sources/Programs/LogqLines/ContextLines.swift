import APIClient
import LogModel
import LogQL
import LokiAPI

/// Prints each match between its neighbors in its stream, as `grep -C` does.
package struct ContextLines {
    /// How far from a match neighbors are looked for.
    package static let reach = 12 * 3600 * Timestamp.nanosecondsPerSecond
    /// Streams that differ only in these are one log.
    private static let levelNames: Set = ["level", "detected_level", "severity", "lvl"]

    private struct Key: Hashable {
        let time: Timestamp
        let id: Int

        init(_ row: LogRow) {
            (time, id) = (
                row.entry.time, row.entry.id.map { Int(truncatingIfNeeded: $0) } ?? [row.labels.encoded, row.entry.line].hashValue
            )
        }
    }

    private let client: LokiClient
    private let before: Int
    private let after: Int
    /// By log, the lines of its last group.
    private var printed: [Labels: Set<Key>] = [:]
    private var last: Key?

    package init(_ client: LokiClient, before: Int, after: Int) { (self.client, self.before, self.after) = (client, before, after) }

    /// - Parameter matches: the oldest first.
    package mutating func print(_ matches: [LogRow], with printer: inout ResultPrinter) throws(CommandFailure) {
        let shown = Dictionary(matches.map { (Key($0), $0) }) { first, _ in first }
        printer.labels.notice(matches)
        for match in matches {
            let log = Self.log(of: match)
            let older = try neighbors(of: match, in: log, .backward, count: before + 1)
            let group = older.prefix(before).reversed() + [match] + (try neighbors(of: match, in: log, .forward, count: after))
            let fresh = group.filter { printed[log]?.contains(Key($0)) != true }
            let continues = (group + older).contains { Key($0) == last }
            if !fresh.isEmpty && last != nil && !continues { printer.printSeparator() }
            for row in fresh { try printer.print([shown[Key(row)] ?? row], isContext: shown[Key(row)] == nil) }
            if printed.count > 10_000 { printed = [:] }
            (printed[log], last) = (Set(group.map(Key.init)), fresh.last.map(Key.init) ?? last)
        }
    }

    /// Returns the neighbors of one line, the nearest first.
    package func around(_ row: LogRow) throws(CommandFailure) -> (older: [LogRow], newer: [LogRow]) {
        let log = Self.log(of: row)
        return (try neighbors(of: row, in: log, .backward, count: before), try neighbors(of: row, in: log, .forward, count: after))
    }

    private static func log(of row: LogRow) -> Labels {
        let kept = row.labels.pairs.filter { !levelNames.contains($0.name) }
        return kept.isEmpty ? row.labels : Labels(kept)
    }

    /// The nearest first. A selector also matches streams with more labels, so those are excluded as they turn up.
    private func neighbors(of row: LogRow, in log: Labels, _ direction: Direction, count: Int) throws(CommandFailure) -> [LogRow] {
        if count == 0 { return [] }
        var labels = log.pairs
        while true {
            let found = try rows(beside: row, in: labels, direction, count: count)
            let extra = Set(found.flatMap { $0.labels.pairs.map(\.name) }).subtracting(labels.map(\.name)).subtracting(Self.levelNames)
            if extra.isEmpty { return found }
            labels += extra.sorted().map { Label($0, "") }
        }
    }

    private func rows(beside row: LogRow, in labels: [Label], _ direction: Direction, count: Int) throws(CommandFailure) -> [LogRow] {
        let (time, query) = (
            row.entry.time, Query.log(LogQuery(matchers: labels.map { Matcher($0.name, .equal, $0.value) })).description
        )
        let range =
            direction == .forward
            ? TimeRange(start: time, end: time.saturatingAdd(Self.reach))
            : TimeRange(start: time.saturatingSubtract(Self.reach), end: time.saturatingAdd(1))
        let cursor = row.entry.id.map { EntryCursor(time: time, id: $0) }
        // Without a cursor, the match is among the lines of its timestamp.
        var download = LogDownload(
            client, query: query, range: range, limit: cursor == nil ? count + 500 : count, batch: 1000, direction: direction, after: cursor
        )
        var rows: [LogRow] = []
        do {
            while let more = try download.next() { rows += more }
        } catch {
            guard error.kind == .refused(status: 409) else { throw CommandFailure(sentence: error.message) }
            throw CommandFailure(sentence: "cannot find the stream of a match for its context: remove stages that change stream labels")
        }
        guard cursor == nil else { return rows }
        let own = rows.firstIndex { Key($0) == Key(row) } ?? rows.lastIndex { $0.entry.time == time } ?? -1
        return Array(rows.dropFirst(own + 1).prefix(count))
    }
}
