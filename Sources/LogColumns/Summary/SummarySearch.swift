import LogModel

/// Finds the blocks of a segment that may have rows for a ``SummaryProbe``.
public struct SummarySearch {
    private typealias Texts = SegmentSummary.Texts

    /// So many lookups in the ID index cost about as much as reading one column of a block.
    private static let lookupsPerBlock = 32

    private let summary: SegmentSummary
    private let blocksWithID: (UInt64) throws(StorageError) -> [Int]?
    private let bloomFilters: () throws(StorageError) -> [UInt8]?

    /// Both are called only when they are needed, and rule nothing out if they return nil.
    public init(
        _ summary: SegmentSummary, blocksWithID: @escaping (UInt64) throws(StorageError) -> [Int]?,
        bloomFilters: @escaping () throws(StorageError) -> [UInt8]?
    ) {
        (self.summary, self.blocksWithID, self.bloomFilters) = (summary, blocksWithID, bloomFilters)
    }

    /// Returns those of `blocks` that are not ruled out.
    public func candidates(for probe: SummaryProbe, among blocks: [Int]) throws(StorageError) -> [Int] {
        var left = blocks
        for label in probe.metadata {
            left.removeAll { !label.nameHashes.contains(where: summary.blocks[$0].metadataNames.contains) }
            left = try holding(anyOf: label.values, among: left) { (value, blocks) throws(StorageError) in
                try holding(value, among: blocks) { $0.metadata }
            }
        }
        left = try holding(.all(probe.lines), among: left)
        for text in probe.texts { left = try holding(text, among: left) }
        for field in probe.fields {
            left = try holding(anyOf: field.values, among: left) { (value, blocks) throws(StorageError) in
                try linesHolding(value, among: blocks) { block in
                    // Metadata of that name takes the label, whatever the line holds.
                    let mayBeHidden = field.nameHashes.contains(where: block.metadataNames.contains)
                    return mayBeHidden || block.lines?.flags.contains(.escapes) == true ? nil : block.lines
                }
            }
        }
        return left
    }

    /// Returns the blocks that `search` finds for any of the values; all if there are none, or so many that reading the blocks costs less.
    private func holding(
        anyOf values: [NeedleKeys], among blocks: [Int], _ search: (NeedleKeys, _ blocks: [Int]) throws(StorageError) -> [Int]
    ) throws(StorageError) -> [Int] {
        if values.isEmpty || values.count > Self.lookupsPerBlock * blocks.count { return blocks }
        var lacking = blocks
        for value in values where !lacking.isEmpty {
            try StorageError.underBudget(Budget.check)
            let found = Set(try search(value, lacking))
            if !found.isEmpty { lacking.removeAll(where: found.contains) }
        }
        return blocks.filter { [lacking = Set(lacking)] in !lacking.contains($0) }
    }

    private func holding(_ text: SummaryProbe.Text, among blocks: [Int]) throws(StorageError) -> [Int] {
        var inMetadata = blocks.filter(summary.mayHaveSearchedMetadata)
        if let factors = text.factors { inMetadata = try holding(factors, among: inMetadata, isMetadata: true) }
        if text.isOnlyInMetadata { return inMetadata }
        guard let factors = text.factors else { return blocks }
        let found = Set(inMetadata + (try holding(factors, among: blocks)))
        return blocks.filter(found.contains)
    }

    private func holding(_ factors: SummaryProbe.Factors, among blocks: [Int], isMetadata: Bool = false) throws(StorageError) -> [Int] {
        if blocks.isEmpty { return [] }
        switch factors {
        case .needle(let keys) where isMetadata: return try holding(keys, among: blocks) { $0.metadata }
        case .needle(let keys): return try linesHolding(keys, among: blocks) { $0.lines }
        case .all(let factors):
            var left = blocks
            for factor in factors { left = try holding(factor, among: left, isMetadata: isMetadata) }
            return left
        case .any(let factors):
            var found = Set<Int>()
            for factor in factors {
                // A query may have thousands of needles.
                try StorageError.underBudget(Budget.check)
                found.formUnion(try holding(factor, among: blocks.filter { !found.contains($0) }, isMetadata: isMetadata))
            }
            return blocks.filter(found.contains)
        }
    }

    /// - Parameter texts: returns nil for a block of which nothing is known.
    private func linesHolding(_ keys: NeedleKeys, among blocks: [Int], _ texts: (SegmentSummary.Block) -> Texts?) throws(StorageError)
        -> [Int]
    {
        var left = blocks
        if keys.grams.contains(where: isAbsent) { left.removeAll { texts(summary.blocks[$0])?.flags.contains(.unindexedText) == false } }
        for address in keys.addresses {
            func isIndexed(_ block: Int) -> Bool { texts(summary.blocks[block])?.flags.contains(.unindexedAddresses) == false }
            guard left.contains(where: isIndexed), let found = try blocksWithID(address).map(Set.init) else { continue }
            left.removeAll { isIndexed($0) && !found.contains($0) }
        }
        return try holding(keys, among: left, texts)
    }

    private func isAbsent(_ gram: NeedleKeys.Gram) -> Bool {
        if summary.grams.isEmpty || gram.meetsSigns && summary.hasNonASCII { return false }
        let borders = summary.borders
        let mayCrossBorder = (0..<2).contains {
            borders.beforeSlots.contains(gram.bytes[$0]) || borders.afterSlots.contains(gram.bytes[$0 + 1])
        }
        return !mayCrossBorder && !GramFilter.mayHold(summary.grams[...], [gram.bit])
    }

    /// Returns the blocks that may hold all hexadecimal runs of a needle.
    private func holding(_ keys: NeedleKeys, among blocks: [Int], _ texts: (SegmentSummary.Block) -> Texts?) throws(StorageError) -> [Int] {
        var left = blocks
        for run in keys.hexRuns {
            var (mayBeID, mayBeWord) = (false, false)
            for block in left {
                guard let texts = texts(summary.blocks[block]), !Self.mayHoldUnindexed(texts, run) else { continue }
                mayBeID = mayBeID || texts.hexWidth >= run.length
                mayBeWord = mayBeWord || texts.wordLength >= run.length
            }
            let withID = mayBeID ? try blocksWithID(run.id).map(Set.init) : []
            let filters = mayBeWord ? try bloomFilters() : nil
            left = left.filter { block in
                guard let texts = texts(summary.blocks[block]), !Self.mayHoldUnindexed(texts, run) else { return true }
                if texts.hexWidth >= run.length && withID?.contains(block) != false { return true }
                return texts.wordLength >= run.length && filters.map { KeyFilter.mayHold($0[texts.keys], run.words) } != false
            }
        }
        return left
    }

    private static func mayHoldUnindexed(_ texts: Texts, _ run: NeedleKeys.HexRun) -> Bool {
        run.length <= texts.otherHexLength
            || run.isDecimal && run.length <= texts.numberLength
            || !run.isBounded && run.length < texts.hexWidth
            || run.words.isEmpty && run.length <= texts.wordLength
    }
}
