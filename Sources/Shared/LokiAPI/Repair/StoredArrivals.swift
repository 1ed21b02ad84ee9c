import LogModel

/// Recognizes pushed rows that were dated by their arrival before, by the marks of stored entries.
///
/// The rows of a push get consecutive nanoseconds, so a joined entry also dates its further lines.
public struct StoredArrivals: Sendable {
    private struct Key: Hashable {
        let original: Timestamp
        let beginning: ArraySlice<UInt8>
    }

    private static let markName = Array(RepairMark.originalTimeName.utf8)
    /// A cut keeps so much of any line.
    private static let comparedBytesMax = 128
    private static let millisecond = Timestamp.nanosecondsPerSecond / 1000

    /// Those of one stream, ascending by the time that their sender gave them.
    public let rows: [Int]
    private let originals: [Timestamp]
    private let masked: EntryColumns

    public init(rows: [Int], times: [Timestamp], masked: EntryColumns) {
        self.rows = rows
        originals = times
        self.masked = masked
    }

    /// Whether the stored rows go back to a line that the sender wrote before these.
    public func isPreceded(in stored: EntryColumns) -> Bool {
        guard let first = rows.first else { return true }
        return (0..<stored.count).contains {
            Self.original(of: $0, in: stored) ?? .max < originals[first]
        }
    }

    /// Returns timestamps by row.
    public func times(in stored: EntryColumns) -> [Int: Timestamp] {
        let wanted = Set(rows.map { originals[$0] })
        var unclaimed: [Key: ArraySlice<Int>] = [:]
        for row in 0..<stored.count {
            guard let original = Self.original(of: row, in: stored), wanted.contains(original)
            else { continue }
            unclaimed[Self.key(original, row, in: stored), default: []].append(row)
        }
        if unclaimed.isEmpty { return [:] }
        var times: [Int: Timestamp] = [:]
        // The times of the lines that the entries so far have joined, ascending.
        var further: ArraySlice<Timestamp> = []
        for row in rows {
            guard let entry = unclaimed[Self.key(originals[row], row, in: masked)]?.popFirst()
            else {
                times[row] = further.popFirst()
                continue
            }
            times[row] = stored.timestamps[entry]
            further = further.drop { $0 <= stored.timestamps[entry] }
            // Another writer's entry may reach further.
            let own = Self.timesOfFurtherLines(of: entry, in: stored)
            if own.last ?? .min > further.last ?? .min { further = own[...] }
        }
        return times
    }

    private static func timesOfFurtherLines(of entry: Int, in stored: EntryColumns) -> [Timestamp] {
        guard let span = stored.span(ofRow: entry), span > 0 else { return [] }
        // Lines of a later push, which has continued the entry, are more than nanoseconds later.
        let breaks = stored.lines[stored.lineRange(entry)].dropLast().count { $0 == 0x0A }
        let count = span < millisecond / 10 ? Int(span) : breaks
        let first = stored.timestamps[entry]
        return (0..<count).map { first + ($0 == count - 1 ? span : Int64($0) + 1) }
    }

    private static func original(of row: Int, in stored: EntryColumns) -> Timestamp? {
        stored.metadataValue(markName, of: row).flatMap {
            Timestamp(String(decoding: $0, as: UTF8.self))
        }
    }

    /// Only a coarse timestamp needs the text, which joining may have changed, to name a line.
    private static func key(_ original: Timestamp, _ row: Int, in columns: EntryColumns) -> Key {
        guard original.isMultiple(of: millisecond) else {
            return Key(original: original, beginning: [])
        }
        let line = columns.lines[columns.lineRange(row)].prefix(comparedBytesMax)
        return Key(original: original, beginning: line.prefix { $0 != 0x0A })
    }
}
