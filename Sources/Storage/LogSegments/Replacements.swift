import LogModel
import LogScan

/// Finds, among the entries of one stream and timestamp, those that a later push has completed
/// (docs/format/joined-entries.md).
///
/// The complete entry names the references of its earlier forms. An empty entry with references
/// stands for a line that has moved into an earlier entry, and vanishes with that line.
public struct Replacements {
    /// What the comparison needs of an entry.
    public struct Entry: Sendable {
        public let reference: UInt64
        let replaced: [UInt64]
        let isEmpty: Bool

        /// - Parameters:
        ///   - line: in place of that in the columns.
        ///   - isDigested: the line is a ``LineDigest``.
        public init(
            _ row: Int, of columns: EntryColumns, line: ArraySlice<UInt8>? = nil,
            isDigested: Bool = false
        ) {
            let line = line ?? columns.lines[columns.lineRange(row)]
            var content: [UInt8] = []
            _ = EntryTag.content(ofRow: row, in: columns, line: [], into: &content)
            if isDigested {
                content += line
            } else {
                line.withUnsafeBytes { LineDigest.with($0) { content += $0 } }
            }
            reference = content.withUnsafeBytes { KeyedHash.stable($0) } >> 16
            replaced = columns.replacedReferences(ofRow: row)
            isEmpty = line.isEmpty
        }
    }

    /// For each entry that does not count, the positions of those that remove it.
    public private(set) var removers: [Int: [Int]] = [:]

    public init(among entries: [Entry]) {
        var replacing: [UInt64: [Int]] = [:]
        for (position, entry) in entries.enumerated() {
            for reference in entry.replaced { replacing[reference, default: []].append(position) }
        }
        for (position, entry) in entries.enumerated() {
            guard let others = replacing[entry.reference],
                !entry.replaced.contains(entry.reference)
            else { continue }
            removers[position, default: []] += others
            for other in others where entries[other].isEmpty {
                removers[other, default: []].append(position)
            }
        }
    }

    public func removes(_ position: Int) -> Bool { removers[position] != nil }
}
