import LineRules
import LogModel
import LogScan
import LokiAPI

/// A push before its ingest rules. If it is a retry, its first attempt may have met fewer rules.
public struct ReceivedPush: Sendable {
    private let entries: PushedEntries
    private let rules: [IngestRule]
    private let validator: PushValidator

    /// Returns nil if no rule has masked anything.
    public init?(
        _ entries: PushedEntries, rules all: IngestRuleSet, outcome: IngestRuleSet.Outcome,
        validator: PushValidator
    ) {
        let names = outcome.effects.filter { $0.kind == .redact && $0.counts.lines > 0 }.map(\.name)
        if names.isEmpty { return nil }
        self.entries = entries
        self.validator = validator
        rules = all.rules.filter { names.contains($0.name) }
    }

    /// Tags the entries in these ranges with the hashes that they would have had under earlier rules:
    /// today's without one run of neighbours.
    public func tag(
        _ validated: inout PushedEntries, in ranges: [TimeRange], with tag: RedactionTag
    ) throws {
        func hashes(_ entries: PushedEntries) -> [String] {
            entries.streams.flatMap { stream in
                stream.rows.map { tag.hash(ofRow: $0, in: entries.columns, labels: stream.labels) }
            }
        }
        let current = hashes(try entries(after: rules))
        var aliases: [String: Set<String>] = [:]
        for start in rules.indices {
            for end in start + 1...rules.count {
                let earlier = hashes(try entries(after: Array(rules[..<start] + rules[end...])))
                for (hash, alias) in zip(current, earlier) where hash != alias {
                    aliases[hash, default: []].insert(alias)
                }
            }
        }
        let source = validated.columns
        try validated.replaceRows { row, labels in
            guard ranges.contains(where: { $0.contains(source.timestamps[row]) }) else {
                return nil
            }
            let hash = tag.hash(ofRow: row, in: source, labels: labels)
            guard let others = aliases[hash] else { return nil }
            var metadata = source.metadata(ofRow: row)
            metadata[EntryTag.name] = ([hash] + others.sorted()).joined(separator: ".")
            return (Array(source.lines[source.lineRange(row)]), metadata)
        }
    }

    private func entries(after rules: [IngestRule]) throws -> PushedEntries {
        var result = entries
        _ = try Budget.forOneBlock {
            try IngestRuleSet(rules).apply(to: &result, validator: validator)
        }
        return validator.withDerivedFields(result)
    }
}
