import LineRules
import LogEngine
import LogModel

/// The metadata that keeps the identity of an entry that was masked after it was stored: a keyed hash
/// of the original. Entries that masking makes equal differ in it, and duplicates share it.
public struct RedactionTag: Sendable {
    public static let name = IdentityMetadata.name
    private static let hashBytes = 6

    private let key: [UInt8]

    public init(key: [UInt8]) { self.key = key }

    /// Returns the hash that an entry has, and then the marks of the rules that must not run again.
    public static func parts(ofRow row: Int, in columns: EntryColumns) -> [String] {
        let parts = columns.metadata(ofRow: row)[name]?.split(separator: ".").map(String.init) ?? []
        guard let hash = parts.first?.utf8, hash.count == 2 * hashBytes else { return [] }
        return hash.allSatisfy { Hex.value($0) != nil } ? parts : []
    }

    /// Returns the hash that an entry gets when it is first masked, whether or not it was sampled.
    public func hash(ofRow row: Int, in columns: EntryColumns, labels: Labels) -> String {
        var metadata = columns.metadata(ofRow: row)
        metadata[Sampler.rateName] = nil
        var bytes: [UInt8] = []
        bytes.reserveCapacity(32 + labels.encoded.count + columns.byteCount(of: row..<row + 1))
        bytes.append(int64: columns.timestamps[row])
        bytes.append(counted: labels.encoded)
        bytes.append(counted: metadata.encoded)
        bytes += columns.lines[columns.lineRange(row)]
        return Hex.text(Array(CryptoHash.hmacSHA256(bytes, key: key).prefix(Self.hashBytes)))
    }

    /// Masks lines and metadata, and returns which rows changed. A second call changes nothing.
    ///
    /// Every rule sees the entries as they are now, so none hides a match from another.
    func mask(_ entries: inout PushedEntries, with maskings: [Masking]) throws -> [Bool] {
        let source = entries.columns
        var steps: [(mark: String, outcome: Masking.Outcome, matchesAgain: [Bool])] = []
        for masking in maskings {
            let outcome = try masking.apply(to: source)
            guard outcome.isChanged.contains(true) else { continue }
            let again = try masking.limited(to: outcome.isChanged).apply(to: outcome.columns)
            steps.append((masking.mark, outcome, again.isChanged))
        }
        let isChanged = source.timestamps.indices.map { row in
            steps.contains { $0.outcome.isChanged[row] }
        }
        if steps.isEmpty { return isChanged }
        var columns = EntryColumns()
        for stream in entries.streams {
            for row in stream.rows where isChanged[row] {
                var parts = Self.parts(ofRow: row, in: source)
                if parts.isEmpty { parts = [hash(ofRow: row, in: source, labels: stream.labels)] }
                parts += steps.filter { $0.matchesAgain[row] }.map(\.mark)
                let outcomes = steps.map(\.outcome).filter { $0.isChanged[row] }
                let line = Masking.line(ofRow: row, in: source, after: outcomes)
                var metadata = Masking.metadata(ofRow: row, in: source, after: outcomes)
                metadata[Self.name] = parts.joined(separator: ".")
                let totalBytes =
                    columns.byteCount + source.byteCount + line.count + metadata.encoded.count
                guard totalBytes < Int(Int32.max) else { throw BudgetError.columnOverflow }
                if columns.count < row { columns.append(source, rows: columns.count..<row) }
                line.withUnsafeBytes { line in
                    metadata.encoded.withUnsafeBytes {
                        columns.append(time: source.timestamps[row], line: line, metadata: $0)
                    }
                }
            }
        }
        if columns.count < source.count {
            columns.append(source, rows: columns.count..<source.count)
        }
        entries = PushedEntries(streams: entries.streams, columns: columns)
        // The replacement of a JSON number repeats its other digits, which another rule may match.
        for masking in maskings where maskings.count > 1 {
            _ = try mask(&entries, with: [masking.limited(to: isChanged)])
        }
        return isChanged
    }
}
