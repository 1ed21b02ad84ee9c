import LogModel
import LogSegments

/// Searches segments for the entries of another one, in that one's order. It has one block of each
/// in memory. All calls block.
final class EntryLookup {
    private let cursors: [SegmentCursor]
    private var place: (labels: Labels, time: Timestamp)?
    /// What the segments have at `place`.
    private var entries: Set<Entry> = []
    private var forms: DistinctEntries?

    private struct Entry: Hashable {
        let line: [UInt8]
        let metadata: [UInt8]

        init(_ row: Int, of cursor: SegmentCursor) throws {
            line = Array(try cursor.line(row))
            metadata = Array(cursor.entries.metadata[cursor.entries.metadataRange(row)])
        }

        func columns(at time: Timestamp) -> EntryColumns {
            var columns = EntryColumns()
            line.withUnsafeBytes { line in
                metadata.withUnsafeBytes { columns.append(time: time, line: line, metadata: $0) }
            }
            return columns
        }
    }

    init(_ segments: [LiveSegment]) throws {
        cursors = try segments.map { try SegmentCursor($0.open(Scratch())) }
    }

    /// Returns whether the segments have this entry, byte for byte.
    func contains(_ row: Int, of cursor: SegmentCursor) throws -> Bool {
        try advance(to: cursor.labels, cursor.entries.timestamps[row])
        return try !entries.isEmpty && entries.contains(Entry(row, of: cursor))
    }

    /// Returns whether the segments have this entry only in another form: sent, sampled or masked.
    func hasOtherForm(
        of row: Int, in cursor: SegmentCursor, key: @escaping TagKey
    ) throws -> Bool {
        if try contains(row, of: cursor) || entries.isEmpty { return false }
        let time = cursor.entries.timestamps[row]
        if forms == nil {
            forms = DistinctEntries(at: time, in: cursor.labels, key: key)
            for entry in entries { _ = forms?.insert(0, of: entry.columns(at: time)) }
        }
        return try forms?.insert(row, of: cursor.entries, line: cursor.line(row)) == false
    }

    private func advance(to labels: Labels, _ time: Timestamp) throws {
        if let place, place.time == time, place.labels == labels { return }
        place = (labels, time)
        entries = []
        forms = nil
        for cursor in cursors {
            while !cursor.atEnd && cursor.labels < labels { try cursor.pass(cursor.rows) }
            while !cursor.atEnd && cursor.labels == labels && cursor.time <= time {
                let rows = cursor.rows(through: time)
                for row in rows where cursor.entries.timestamps[row] == time {
                    entries.insert(try Entry(row, of: cursor))
                }
                try cursor.pass(rows)
            }
        }
    }
}

extension LiveSegment {
    /// Returns whether other segments have one of its entries only in another form. Blocks.
    func hasOtherForms(in others: [LiveSegment], key: @escaping TagKey) throws -> Bool {
        if others.isEmpty { return false }
        let lookup = try EntryLookup(others)
        let cursor = try SegmentCursor(open(Scratch()))
        while !cursor.atEnd {
            for row in cursor.rows {
                if try lookup.hasOtherForm(of: row, in: cursor, key: key) { return true }
            }
            try cursor.pass(cursor.rows)
        }
        return false
    }
}
