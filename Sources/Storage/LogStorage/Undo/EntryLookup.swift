import LogModel
import LogScan
import LogSegments

/// Searches segments for the entries of another one, in that one's order. It has one block of each
/// in memory. All calls block.
final class EntryLookup {
    private let cursors: [SegmentCursor]
    private let winsTies: Bool
    private var place: (labels: Labels, time: Timestamp)?
    /// What the segments have at `place`.
    private var entries: Set<Entry> = []
    /// Those of them that are closer to the original than a form.
    private var forms: [Form: DistinctEntries] = [:]

    /// How far rules have taken an entry from its original.
    private struct Form: Hashable, Comparable {
        let isMasked: Bool
        let rate: Double

        init(_ entry: Entry) {
            let metadata = entry.metadata.withUnsafeBytes { Labels(encodedUnchecked: $0) }
            let stated = metadata[EntryTag.rateName].flatMap { Double($0) } ?? 1
            isMasked = !EntryTag.parts(in: metadata).isEmpty
            rate = stated.isNaN ? 1 : stated
        }

        static func < (a: Form, b: Form) -> Bool {
            a.isMasked == b.isMasked ? a.rate > b.rate : b.isMasked
        }
    }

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

    /// - Parameter winsTies: of two masked forms, theirs is the earlier one.
    init(_ segments: [LiveSegment], winsTies: Bool = true) throws {
        self.winsTies = winsTies
        cursors = try segments.map { try SegmentCursor($0.open(Scratch())) }
    }

    /// Returns whether the segments have this entry, byte for byte.
    func contains(_ row: Int, of cursor: SegmentCursor) throws -> Bool {
        try advance(to: cursor.labels, cursor.entries.timestamps[row])
        return try !entries.isEmpty && entries.contains(Entry(row, of: cursor))
    }

    /// Returns whether the segments have this entry only in a form that is closer to its original.
    func hasEarlierForm(
        of row: Int, in cursor: SegmentCursor, key: @escaping TagKey
    ) throws -> Bool {
        if try contains(row, of: cursor) || entries.isEmpty { return false }
        let time = cursor.entries.timestamps[row]
        let form = Form(try Entry(row, of: cursor))
        if forms[form] == nil {
            forms[form] = DistinctEntries(at: time, in: cursor.labels, key: key)
            for entry in entries where winsTies ? Form(entry) <= form : Form(entry) < form {
                _ = forms[form]?.insert(0, of: entry.columns(at: time))
            }
        }
        return try forms[form]?.insert(row, of: cursor.entries, line: cursor.line(row)) == false
    }

    private func advance(to labels: Labels, _ time: Timestamp) throws {
        if let place, place.time == time, place.labels == labels { return }
        place = (labels, time)
        entries = []
        forms = [:]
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
    /// Returns whether other segments have one of its entries only in an earlier form. Blocks.
    func hasEarlierForms(in others: [LiveSegment], key: @escaping TagKey) throws -> Bool {
        if others.isEmpty { return false }
        let lookup = try EntryLookup(others)
        let cursor = try SegmentCursor(open(Scratch()))
        while !cursor.atEnd {
            for row in cursor.rows {
                if try lookup.hasEarlierForm(of: row, in: cursor, key: key) { return true }
            }
            try cursor.pass(cursor.rows)
        }
        return false
    }
}
