import LogModel

/// Merges the rows of several segments by stream and time, with duplicates once.
public enum SegmentMerge {
    /// - Parameter keptSince: the time before which the rows of a stream have expired; nil leaves out the stream.
    public static func write(
        _ cursors: [SegmentCursor], to writer: SegmentWriter, key: @escaping TagKey, keptSince: (Labels) -> Timestamp?
    ) throws {
        while let labels = cursors.filter({ !$0.atEnd }).map(\.labels).min() {
            let ofStream = cursors.filter { !$0.atEnd && $0.labels == labels }
            if let start = keptSince(labels) {
                try mergeStream(ofStream, labels, key, from: start, into: writer)
            } else {
                for cursor in ofStream { try cursor.pass(cursor.rows) }
            }
        }
    }

    /// Rows of one stream ascending by time; at one time in the order of the segments, which is the order of arrival.
    /// Rows before `start` have expired and stay behind.
    private static func mergeStream(
        _ cursors: [SegmentCursor], _ labels: Labels, _ key: @escaping TagKey, from start: Timestamp, into writer: SegmentWriter
    ) throws {
        var open = cursors
        var hasBegun = false
        while !open.isEmpty {
            // The one with the earliest row, and up to where it has rows before any other.
            var (cursor, next) = (open[0], Timestamp?.none)
            for other in open.dropFirst() {
                next = min(next ?? .max, max(other.time, cursor.time))
                if other.time < cursor.time { cursor = other }
            }
            if cursor.time < start {
                try cursor.pass(cursor.rows(through: start - 1))
            } else {
                if !hasBegun { writer.begin(labels) }
                hasBegun = true
                if next == cursor.time {
                    try Self.appendRows(of: cursor.time, open, labels, key, to: writer)
                } else {
                    let rows = cursor.rows(through: next.map { $0 - 1 } ?? .max)
                    try writer.append(cursor.entries, rows: rows, from: cursor.columns)
                    try cursor.pass(rows)
                }
            }
            open.removeAll { $0.atEnd || $0.labels != labels }
        }
    }

    /// What several segments have of one time, duplicates once; the cursors stand behind it.
    private static func appendRows(
        of time: Timestamp, _ cursors: [SegmentCursor], _ labels: Labels, _ key: @escaping TagKey, to writer: SegmentWriter
    ) throws {
        var seen = DistinctEntries(at: time, in: labels, key: key)
        let replaced = try replacedRows(of: time, cursors)
        for (number, cursor) in cursors.enumerated() {
            seen.beginSource()
            var omitted = replaced[number] ?? []
            while !cursor.atEnd && cursor.labels == labels && cursor.time == time {
                let rows = cursor.rows(through: time)
                for row in rows where !omitted.contains(row) {
                    guard seen.insert(row, of: cursor.entries, line: try cursor.line(row)) else { continue }
                    try writer.append(cursor.entries, rows: row..<row + 1, from: cursor.columns)
                }
                omitted = []
                try cursor.pass(rows)
            }
        }
    }

    /// Returns, by cursor, the rows of its current block that have this time and that another row replaces.
    private static func replacedRows(of time: Timestamp, _ cursors: [SegmentCursor]) throws -> [Int: Set<Int>] {
        let mayReplace = cursors.contains { $0.time == time && $0.entries.withMetadata(of: $0.rows(through: time), JoinTag.mayReplace) }
        guard mayReplace else { return [:] }
        let places = cursors.enumerated().filter { $1.time == time }.flatMap { number, cursor in
            cursor.rows(through: time).map { (cursor: number, row: $0) }
        }
        let entries = try places.map { Replacements.Entry($1, of: cursors[$0].entries, line: try cursors[$0].line($1)) }
        var replaced: [Int: Set<Int>] = [:]
        for position in Replacements(among: entries).removers.keys {
            replaced[places[position].cursor, default: []].insert(places[position].row)
        }
        return replaced
    }
}
