import LineRules
import LogModel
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

    /// Returns the hashes that entries have under today's rules, if they are stored under earlier ones:
    /// today's without one run of neighbours.
    ///
    /// - Parameter storedRows: returns the rows that are stored.
    public func hashesOfRetries(_ tag: RedactionTag, storedRows: (PushedEntries) -> Set<UInt32>)
        throws
        -> [(time: Timestamp, hash: String)]
    {
        var retries = Set<UInt32>()
        for start in rules.indices {
            for end in start + 1...rules.count {
                retries.formUnion(
                    storedRows(try entries(after: Array(rules[..<start] + rules[end...]))))
            }
        }
        if retries.isEmpty { return [] }
        let current = try entries(after: rules)
        return current.streams.flatMap { stream in
            stream.rows.filter { retries.contains(UInt32($0)) }.map { row in
                (
                    current.columns.timestamps[row],
                    tag.hash(ofRow: row, in: current.columns, labels: stream.labels)
                )
            }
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
