import LogModel
import LogScan

/// Gives masked entries their ``EntryTag``.
public struct RedactionTag: Sendable {
    private let key: [UInt8]

    public init(key: [UInt8]) { self.key = key }

    public static func parts(ofRow row: Int, in columns: EntryColumns) -> [String] {
        EntryTag.parts(in: columns.metadata(ofRow: row))
    }

    /// Returns the hash that an entry has, or gets when it is masked.
    public func hash(ofRow row: Int, in columns: EntryColumns, labels: Labels) -> String {
        var content: [UInt8] = []
        return EntryTag.content(ofRow: row, in: columns, into: &content).first
            ?? EntryTag.hash(of: content, at: columns.timestamps[row], in: labels, key: key)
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
            steps.append((masking.marks[0], outcome, again.isChanged))
        }
        let isChanged = source.timestamps.indices.map { row in
            steps.contains { $0.outcome.isChanged[row] }
        }
        if steps.isEmpty { return isChanged }
        try entries.replaceRows { row, labels in
            guard isChanged[row] else { return nil }
            let outcomes = steps.map(\.outcome).filter { $0.isChanged[row] }
            var metadata = Masking.metadata(ofRow: row, in: source, after: outcomes)
            var parts = Self.parts(ofRow: row, in: source)
            if parts.isEmpty { parts = [hash(ofRow: row, in: source, labels: labels)] }
            parts += steps.filter { $0.matchesAgain[row] }.map(\.mark)
            metadata[EntryTag.name] = parts.joined(separator: ".")
            return (Masking.line(ofRow: row, in: source, after: outcomes), metadata)
        }
        // The replacement of a JSON number repeats its other digits, which another rule may match.
        for masking in maskings where maskings.count > 1 {
            _ = try mask(&entries, with: [masking.limited(to: isChanged)])
        }
        return isChanged
    }
}
