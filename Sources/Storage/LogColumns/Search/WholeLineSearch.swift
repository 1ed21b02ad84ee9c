import LogModel
import LogScan

/// Evaluates a predicate on lines that are not in columns, without parsing them.
public struct WholeLineSearch {
    private static let searchedLiteralsMax = 8

    private let batch: LogBatch
    private let metadata: BlockMetadata
    private var memo = CueMemo()

    public init(_ batch: LogBatch, metadata: BlockMetadata) {
        self.batch = batch
        self.metadata = metadata
    }

    /// Returns those of the rows that may pass all conjuncts.
    public mutating func rows(passing conjuncts: [RowPredicate], among rows: RowBits) throws
        -> RowBits
    {
        try RowPredicate.all(conjuncts).evaluate(among: rows) { try matches($0, among: $1) }
            .possible
    }

    private mutating func matches(_ test: RowTest, among rows: RowBits) throws -> Matches<RowBits> {
        guard metadata.scope.needsLines(test) else {
            return try metadata.matches(test, among: rows)
        }
        switch test {
        case .line(let factors, let isExact):
            let found = Self.rows(of: batch, holding: factors, among: rows)
            return isExact ? Matches(exactly: found) : Matches(atMost: found)
        case .label(let label):
            guard let cues = label.cues else { return Matches(atMost: rows) }
            let open = self.rows(with: .any([cues, .leaf(.escape)]), among: rows)
            var found = Matches(rows.without(open), label.verdict(ofLabel: nil))
            found.possible.formUnion(open)
            return found
        case .literals(let literals, _)
        where (1...Self.searchedLiteralsMax).contains(literals.count):
            let cues = literals.map { FieldCue.value($0.needle) } + [.escape]
            return Matches(atMost: self.rows(with: .any(cues.map(FieldCues.leaf)), among: rows))
        case .literals, .stages, .metadataValue, .dynamic:
            return try metadata.matches(test, among: rows)
        }
    }

    private mutating func rows(with cues: FieldCues, among rows: RowBits) -> RowBits {
        let batch = batch
        let found = cues.evaluate(among: rows) { cue, rows in
            Matches(exactly: memo.units(with: cue, among: rows) { Self.rows(of: batch, cue, $0) })
        }
        return found.possible
    }

    private static func rows(of batch: LogBatch, _ cue: FieldCue, _ rows: RowBits) -> RowBits {
        switch cue {
        case .key(let needle), .value(let needle):
            return self.rows(of: batch, holding: .needle(needle), among: rows)
        case .format(let format):
            return batch.lines.withUnsafeBytes { lines in
                rows.filter {
                    format.mayMatch(
                        line: UnsafeRawBufferPointer(rebasing: lines[batch.lineRange($0)]))
                }
            }
        }
    }

    private static func rows(of batch: LogBatch, holding factors: LineFactors, among rows: RowBits)
        -> RowBits
    {
        let listed = rows.population == rows.count ? nil : rows.rows
        return RowBits(LineSearch.rows(batch, holding: factors, of: listed), count: rows.count)
    }
}
