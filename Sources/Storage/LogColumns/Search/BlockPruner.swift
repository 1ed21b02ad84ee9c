import LogModel
import LogScan

/// A set that has one block, or none.
struct OneBlock: UnitSet {
    var isEmpty = false

    mutating func formUnion(_ other: OneBlock) { isEmpty = isEmpty && other.isEmpty }
    mutating func formIntersection(_ other: OneBlock) { isEmpty = isEmpty || other.isEmpty }
    mutating func subtract(_ other: OneBlock) { isEmpty = isEmpty || !other.isEmpty }
}

/// Evaluates a predicate on the index of a block: its templates, column statistics and skip filters.
public struct BlockPruner {
    /// Each is compared with all templates of the segment.
    private static let literalsMax = 4
    /// Shorter values are in nearly every block.
    private static let literalBytesMin = 4

    /// False if the summary proves that no line writes a byte of a ``ValueLiteral`` as an escape.
    public var mayHaveEscapes = true
    private let number: Int
    private let scope: NameScope
    private let hasSearchedMetadata: Bool
    private let filters: any SkipFilters
    private let scratch: Scratch
    private let index: () throws -> ColumnIndex
    private var cueProof: CueProof?
    private var reason = BlockSkips.Reason.template

    /// - Parameter index: of the segment; it is loaded only if a test needs it.
    public init(
        block number: Int, scope: NameScope, hasSearchedMetadata: Bool, filters: any SkipFilters, scratch: Scratch,
        index: @escaping () throws -> ColumnIndex
    ) {
        self.number = number
        self.scope = scope
        self.hasSearchedMetadata = hasSearchedMetadata
        self.filters = filters
        self.scratch = scratch
        self.index = index
    }

    /// Returns why no row can pass; nil: some may.
    public mutating func ruledOut(by predicate: RowPredicate) throws -> BlockSkips.Reason? {
        for conjunct in predicate.conjuncts {
            let isDisjunction = conjunct.isDisjunction
            let found = try conjunct.evaluate(among: OneBlock()) { test, block in
                let found = try matches(test)
                // One alternative that may hold keeps the block.
                if isDisjunction && !found.possible.isEmpty { return Matches(exactly: block) }
                // A dry run only notes the filters that are missing, so it must reach every test.
                return filters.isDryRun ? Matches(atMost: block) : found
            }
            if found.possible.isEmpty { return reason }
        }
        return nil
    }

    private mutating func matches(_ test: RowTest) throws -> Matches<OneBlock> {
        var ruledOut: BlockSkips.Reason?
        switch test {
        case .line(let factors, let isExact):
            guard let proof = try index().proof(number, filters: filters, for: scratch) else { break }
            return BlockProof.matches(factors, isExact: isExact, &reason, proof.cachedVerdict)
        case .metadataValue where !hasSearchedMetadata: ruledOut = reason
        case .metadataValue(let factors):
            guard let block = try index().block(number, .metadata, for: scratch) else { break }
            ruledOut = MetadataSearch.ruledOut(block, by: factors, try index(), filters: filters)
        case .label(let label): ruledOut = try self.ruledOut(by: label)
        case .literals(let literals, let names) where scope.comeFromLine(names): ruledOut = try self.ruledOut(lacking: literals)
        case .literals, .dynamic, .stages: break
        }
        reason = ruledOut ?? reason
        return Matches(atMost: OneBlock(isEmpty: ruledOut != nil))
    }

    private mutating func ruledOut(by label: any LabelPredicate) throws -> BlockSkips.Reason? {
        switch scope.binding(of: label.origin) {
        case .stream, .unknown: return nil
        case .absent: return label.mayPassWithoutMetadata ? nil : .template
        case .metadata:
            guard !label.mayPassWithoutMetadata, let block = try index().block(number, .metadata, for: scratch) else { return nil }
            return MetadataColumns.ruledOut(block, by: label, try index(), filters: filters)
        case .line:
            let index = try index()
            let needsField = label.verdict(ofLabel: nil) == .fails
            // Most shapes lack the field, which their text shows without an analysis.
            if needsField, let shapes = label.shapes, try index.lacksFields(number, of: shapes) { return .template }
            guard let proof = try index.proof(number, filters: filters, for: scratch) else { return nil }
            let hasShapes = needsField && proof.index.templates.contains { index.templates[$0.number].text.isShape }
            let all = RowBits(all: proof.index.templates.count)
            if !hasShapes && proof.index.failsEveryRow(label, of: all, index.templates) { return .column }
            guard needsField else { return nil }
            cueProof = cueProof ?? CueProof(proof, templates: index.templates)
            return cueProof?.rulesOut(label) == true ? .filter : nil
        }
    }

    private func ruledOut(lacking literals: [ValueLiteral]) throws -> BlockSkips.Reason? {
        guard (1...Self.literalsMax).contains(literals.count) else { return nil }
        guard literals.allSatisfy({ $0.needle.bytes.count >= Self.literalBytesMin }) else { return nil }
        let index = try index()
        guard let proof = try index.proof(number, filters: filters, for: scratch) else { return nil }
        if mayHaveEscapes && proof.mayHaveBackslash(index.templates) { return nil }
        return proof.ruledOut(by: [LineCondition(.any(literals.map { .needle($0.needle) }), isExact: false)])
    }
}
