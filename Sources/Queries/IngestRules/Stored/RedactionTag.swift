import LineRules
import LogModel

/// The metadata that keeps the identity of an entry that was masked after it was stored: a keyed hash
/// of the original. Entries that masking makes equal differ in it, and duplicates share it.
public struct RedactionTag: Sendable {
    public static let name = "redaction_id"
    private static let hashBytes = 6
    /// The server's own metadata, which no mask changes.
    private static let protectedNames = [name, Sampler.rateName, "detected_level"]

    private let key: [UInt8]

    public init(key: [UInt8]) { self.key = key }

    /// Returns the hash that an entry has, and then the marks of the rules that must not run again.
    public static func parts(ofRow row: Int, in columns: EntryColumns) -> [String] {
        columns.metadata(ofRow: row)[name]?.split(separator: ".").map(String.init) ?? []
    }

    /// Returns the hash that an entry gets when it is first masked, whether or not it was sampled.
    public func hash(ofRow row: Int, in columns: EntryColumns, labels: Labels) -> String {
        var metadata = columns.metadata(ofRow: row)
        metadata[Sampler.rateName] = nil
        var bytes: [UInt8] = []
        bytes.append(int64: columns.timestamps[row])
        bytes.append(counted: labels.encoded)
        bytes.append(counted: metadata.encoded)
        bytes += columns.lines[columns.lineRange(row)]
        return Hex.text(Array(CryptoHash.hmacSHA256(bytes, key: key).prefix(Self.hashBytes)))
    }

    /// Masks lines and metadata, and returns the rows that changed. A second call changes nothing.
    ///
    /// - Parameter mark: added to the tag of an entry whose masked text matches again.
    func mask(_ entries: inout PushedEntries, rows: [Bool], with redactor: Redactor, mark: String)
        throws(BudgetError) -> [Int]
    {
        let source = entries.columns
        let (masked, isChanged) = try Self.redact(source, rows: rows, redactor)
        guard isChanged.contains(true) else { return [] }
        let matchesAgain = try Self.redact(masked, rows: isChanged, redactor).isChanged
        var columns = EntryColumns()
        var changed: [Int] = []
        for stream in entries.streams {
            for row in stream.rows where isChanged[row] {
                var parts = Self.parts(ofRow: row, in: source)
                if parts.contains(mark) { continue }
                if parts.isEmpty { parts = [hash(ofRow: row, in: source, labels: stream.labels)] }
                if matchesAgain[row] { parts.append(mark) }
                var metadata = Self.metadata(ofRow: row, in: masked, protecting: source)
                metadata[Self.name] = parts.joined(separator: ".")
                let totalBytes = columns.byteCount + source.byteCount + masked.byteCount
                guard totalBytes < Int(Int32.max) else { throw .columnOverflow }
                if columns.count < row { columns.append(source, rows: columns.count..<row) }
                masked.withLine(ofRow: row) { line in
                    metadata.encoded.withUnsafeBytes {
                        columns.append(time: source.timestamps[row], line: line, metadata: $0)
                    }
                }
                changed.append(row)
            }
        }
        if columns.count < source.count { columns.append(source, rows: columns.count..<source.count) }
        entries = PushedEntries(streams: entries.streams, columns: columns)
        return changed
    }

    private static func redact(_ source: EntryColumns, rows: [Bool], _ redactor: Redactor)
        throws(BudgetError) -> (columns: EntryColumns, isChanged: [Bool])
    {
        let unlabelled = PushedEntries.Stream(labels: Labels(), rows: 0..<source.count)
        var entries = PushedEntries(streams: [unlabelled], columns: source)
        let counts = try redactor.apply(to: &entries, in: EntrySelection(rows: rows))
        let result = entries.columns
        let isChanged = rows.indices.map { row in
            guard counts.lines > 0, rows[row] else { return false }
            if result.lines[result.lineRange(row)] != source.lines[source.lineRange(row)] { return true }
            let before = source.metadata[source.metadataRange(row)]
            if result.metadata[result.metadataRange(row)] == before { return false }
            return metadata(ofRow: row, in: result, protecting: source).encoded[...] != before
        }
        return (result, isChanged)
    }

    private static func metadata(ofRow row: Int, in masked: EntryColumns, protecting source: EntryColumns)
        -> Labels
    {
        let original = source.metadata(ofRow: row)
        var metadata = masked.metadata(ofRow: row)
        if metadata == original { return metadata }
        for name in protectedNames { metadata[name] = original[name] }
        return metadata
    }
}
