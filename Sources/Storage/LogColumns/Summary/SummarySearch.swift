import LogModel
import LogScan

/// Finds the blocks of a segment that may have rows for a ``SummaryProbe``.
public struct SummarySearch {
    private typealias Texts = SegmentSummary.Texts

    /// So many lookups in the ID index cost about as much as reading one column of a block.
    private static let lookupsPerBlock = 32
    /// Loading so many bytes of Bloom filters costs less than decoding the index of a block.
    private static let filterBytesPerBlock = 32 << 10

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
        let all = RowBits(blocks.map { UInt32($0) }, count: summary.blocks.count)
        // The probe's predicate is about what blocks may hold, so its tests are exact.
        let found = try probe.predicate.evaluate(among: all) { (test, blocks) throws(StorageError) in
            Matches(exactly: try candidates(for: test, probe, among: blocks))
        }
        return found.possible.rows.map { Int($0) }
    }

    private func candidates(for test: SummaryProbe.Test, _ probe: SummaryProbe, among blocks: RowBits) throws(StorageError) -> RowBits {
        // A query may have thousands of needles.
        try StorageError.underBudget(Budget.check)
        switch test {
        case .line(let keys): return try linesHolding(keys, among: blocks) { $0.lines }
        case .hasSearchedMetadata: return blocks.filter(summary.mayHaveSearchedMetadata)
        case .metadataValue(let keys): return try holding(keys, among: blocks) { $0.metadata }
        case .metadata(let origin, let values):
            var found = self.blocks(of: blocks, probe) { $0.binding(of: origin) == .stream }
            let named = self.blocks(of: blocks, probe) { $0.binding(of: origin) == .metadata }
            found.formUnion(
                try holding(anyOf: values, among: named) { (value, blocks) throws(StorageError) in
                    try holding(value, among: blocks) { $0.metadata }
                })
            return found
        case .level(let origin, let passing):
            let bound = self.blocks(of: blocks, probe) { $0.binding(of: origin) == .metadata }
            return blocks.without(bound.filter { summary.blocks[$0].levels?.overlaps(passing) == false })
        case .literals(let literals, let names):
            let parsed = self.blocks(of: blocks, probe) { $0.comeFromLine(names) }
            let found = try holding(anyOf: literals, among: parsed) { (literal, blocks) throws(StorageError) in
                try linesHolding(literal, among: blocks) { $0.lines?.flags.contains(.escapes) == true ? nil : $0.lines }
            }
            return blocks.without(parsed.without(found))
        }
    }

    private func blocks(of blocks: RowBits, _ probe: SummaryProbe, where isIncluded: (NameScope) -> Bool) -> RowBits {
        // Most blocks have the metadata names of the one before.
        var last: (names: ByteSet, isIncluded: Bool)?
        return blocks.filter { block in
            let names = summary.blocks[block].metadataNames
            if let last, last.names == names { return last.isIncluded }
            let present = probe.nameHashes.filter { names.contains($0.value) }.keys
            let verdict = isIncluded(NameScope(streamLabels: probe.streamLabels, metadataNames: Set(present)))
            last = (names, verdict)
            return verdict
        }
    }

    /// Returns the blocks that `search` finds for any of the values; all if there are none, or so many that reading the blocks costs less.
    private func holding(anyOf values: [NeedleKeys], among blocks: RowBits, _ search: (NeedleKeys, RowBits) throws(StorageError) -> RowBits)
        throws(StorageError) -> RowBits
    {
        if values.isEmpty || values.count > Self.lookupsPerBlock * blocks.population { return blocks }
        let found = try Matches.any(values, among: blocks) { (value, blocks) throws(StorageError) in
            try StorageError.underBudget(Budget.check)
            return Matches(exactly: try search(value, blocks))
        }
        return found.possible
    }

    /// - Parameter texts: returns nil for a block of which nothing is known.
    private func linesHolding(_ keys: NeedleKeys, among blocks: RowBits, _ texts: (SegmentSummary.Block) -> Texts?) throws(StorageError)
        -> RowBits
    {
        var left = blocks
        if keys.grams.contains(where: isAbsent) {
            left = left.filter { texts(summary.blocks[$0])?.flags.contains(.unindexedText) != false }
        }
        for address in keys.addresses {
            func isIndexed(_ block: Int) -> Bool { texts(summary.blocks[block])?.flags.contains(.unindexedAddresses) == false }
            guard !left.filter(isIndexed).isEmpty, let found = try blocksWithID(address).map(Set.init) else { continue }
            left = left.filter { !isIndexed($0) || found.contains($0) }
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

    /// Returns the blocks that may hold the short IDs and the words of a needle.
    private func holding(tokensOf keys: NeedleKeys, among blocks: RowBits, _ texts: (SegmentSummary.Block) -> Texts?) throws(StorageError)
        -> RowBits
    {
        var left = blocks
        for id in keys.shortIDs {
            let indexed = left.filter { texts(summary.blocks[$0])?.flags.contains(.indexedIDs) == true }
            if !indexed.isEmpty { left.subtract(indexed.without(try holding(id, among: indexed))) }
        }
        if keys.words.isEmpty { return left }
        let indexed = left.filter { texts(summary.blocks[$0])?.flags.contains(.indexedWords) == true }
        guard summary.keyBytes < indexed.population * Self.filterBytesPerBlock, let filters = try bloomFilters() else { return left }
        let lacking = indexed.filter { texts(summary.blocks[$0]).map { KeyFilter.mayHold(filters[$0.keys], keys.words) } == false }
        return left.without(lacking)
    }

    /// Returns the blocks that may hold the ID, or a longer one that begins with it. For one more digit, all ten are looked up.
    private func holding(_ wanted: NeedleKeys.ID, among blocks: RowBits) throws(StorageError) -> RowBits {
        func named(_ key: UInt64) throws(StorageError) -> RowBits {
            try blocksWithID(key).map { blocks.filter(Set($0).contains) } ?? blocks
        }
        let id = wanted.id
        var found = try named(id.key)
        if wanted.isBounded { return found }
        let longer = try named(id.key(ofLongerThan: id.digits))
        if longer.isEmpty { return found }
        var continued = try named(id.key(ofLongerThan: id.digits + 1))
        for digit: UInt64 in 0...9 { continued.formUnion(try named(id.appending(digit).key)) }
        continued.formIntersection(longer)
        found.formUnion(continued)
        return found
    }

    /// Returns the blocks that may hold the tokens and all hexadecimal runs of a needle.
    private func holding(_ keys: NeedleKeys, among blocks: RowBits, _ texts: (SegmentSummary.Block) -> Texts?) throws(StorageError)
        -> RowBits
    {
        var left = try holding(tokensOf: keys, among: blocks, texts)
        for run in keys.hexRuns {
            var (mayBeID, mayBeWord) = (false, false)
            for block in left.rows {
                guard let texts = texts(summary.blocks[Int(block)]), !Self.mayHoldUnindexed(texts, run) else { continue }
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
            // Its blocks are known by now unless it may be a part of a value.
            let doubtful = left.filter { block in
                guard let texts = texts(summary.blocks[block]), texts.flags.contains(run.piecesFlag) else { return false }
                return Self.mayHoldUnindexed(texts, run) || texts.wordLength >= run.length
            }
            if !doubtful.isEmpty && !run.pieces.isEmpty { left.subtract(doubtful.without(try holding(piecesOf: run, among: doubtful))) }
        }
        return left
    }

    /// Returns the blocks that have a piece of each window of the run, or the run as a value that is too short for pieces.
    private func holding(piecesOf run: NeedleKeys.HexRun, among blocks: RowBits) throws(StorageError) -> RowBits {
        var left = blocks
        for window in run.pieces where !left.isEmpty {
            var found = RowBits(none: blocks.count)
            for key in window + (run.isDecimal || run.length > DigitPieces.hex.window ? [] : [run.id]) {
                found.formUnion(try blocksWithID(key).map { left.filter(Set($0).contains) } ?? left)
            }
            left = found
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
