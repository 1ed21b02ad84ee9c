import LogModel
import LogScan

/// The metadata of a block, as a source of verdicts on its rows.
public struct BlockMetadata {
    public let scope: NameScope
    /// Nil: the block has no metadata that the scan uses, or does not store it in columns.
    public let columns: MetadataColumns?
    /// Without such columns, returns the rows that may pass a test of their metadata; nil if all may.
    public var rowsOfSets: (any LabelPredicate) throws -> RowBits? = { _ in nil }
    /// Returns those of the rows that may have a metadata value with the factors.
    public var search: (LineFactors, RowBits) throws -> RowBits = { _, rows in rows }

    public init(scope: NameScope = NameScope(), columns: MetadataColumns? = nil) {
        self.scope = scope
        self.columns = columns
    }

    /// Returns the rows that may pass the conjuncts that need no lines.
    public func rows(passing conjuncts: [RowPredicate], among rows: RowBits) throws -> RowBits {
        try RowPredicate.all(conjuncts).evaluate(among: rows, matches).possible
    }

    /// Evaluates a test as far as that needs no lines.
    func matches(_ test: RowTest, among rows: RowBits) throws -> Matches<RowBits> {
        if case .metadataValue(let factors) = test { return Matches(atMost: try search(factors, rows)) }
        guard let label = test.label else { return Matches(atMost: rows) }
        switch scope.binding(of: label.origin) {
        case .metadata: return Matches(atMost: try columns?.rows(passing: label) ?? rowsOfSets(label) ?? rows)
        case .absent: return Matches(rows, label.verdict(ofLabel: nil))
        case .stream, .line, .unknown: return Matches(atMost: rows)
        }
    }

    /// Tests each distinct set of a block once; nil if all may pass.
    ///
    /// - Parameter codes: of each row the number of its set.
    public static func rows(passing label: any LabelPredicate, sets: [[Label]], codes: [UInt32]) -> RowBits? {
        let passes = sets.map { set in
            guard var value = set.last(where: { $0.name == label.origin.name })?.value else { return label.mayPassWithoutMetadata }
            return value.withUTF8 { label.verdict(ofLabel: UnsafeRawBufferPointer($0)) } != .fails
        }
        guard passes.contains(false) else { return nil }
        var rows = RowBits(none: codes.count)
        rows.insert { passes[Int(codes[$0])] }
        return rows
    }
}

extension Matches {
    /// The same verdict for all units.
    init(_ units: Units, _ verdict: ValueVerdict) {
        self.init(atMost: verdict == .fails ? units.without(units) : units)
        if verdict == .passes { certain = units }
    }
}
