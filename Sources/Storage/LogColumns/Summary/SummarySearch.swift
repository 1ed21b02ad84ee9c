import LogModel
import LogScan

/// Finds the blocks of a segment that may have rows for a ``SummaryProbe``.
public struct SummarySearch {
    typealias Texts = SegmentSummary.Texts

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
        case .line(let keys): return try linesHolding(keys, among: blocks) { summary.blocks[$0].lines }
        case .hasSearchedMetadata: return blocks.filter(summary.mayHaveSearchedMetadata)
        case .metadataValue(let keys): return try holding(keys, among: blocks) { summary.blocks[$0].metadata }
        case .metadata(let origin, let values):
            var found = self.blocks(of: blocks, probe) { $0.binding(of: origin) == .stream }
            let named = self.blocks(of: blocks, probe) { $0.binding(of: origin) == .metadata }
            found.formUnion(
                try holding(anyOf: values, among: named) { (value, blocks) throws(StorageError) in
                    try holding(value, among: blocks) { summary.blocks[$0].metadata }
                })
            return found
        case .level(let origin, let passing):
            let bound = self.blocks(of: blocks, probe) { $0.binding(of: origin) == .metadata }
            return blocks.without(bound.filter { summary.blocks[$0].levels?.overlaps(passing) == false })
        case .literals(let literals, let names):
            let parsed = self.blocks(of: blocks, probe) { $0.comeFromLine(names) }
            let found = try holding(anyOf: literals, among: parsed) { (literal, blocks) throws(StorageError) in
                try linesHolding(literal, among: blocks) { summary.mayHaveEscapes(in: $0) ? nil : summary.blocks[$0].lines }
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
    private func linesHolding(_ keys: NeedleKeys, among blocks: RowBits, _ texts: (Int) -> Texts?) throws(StorageError)
        -> RowBits
    {
        var left = blocks
        if keys.grams.contains(where: isAbsent) {
            left = left.filter { texts($0)?.flags.contains(.unindexedText) != false }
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

    /// Returns the blocks that may hold all keys of a needle.
    private func holding(_ keys: NeedleKeys, among blocks: RowBits, _ texts: (Int) -> Texts?) throws(StorageError) -> RowBits {
        var left = blocks.filter { texts($0)?.mayHave(keys.markers) != false }
        for run in keys.runs { left = try holding(run, among: left, texts) }
        // Every UUID has its key, so further lookups would only cost requests.
        if keys.runs.contains(where: { $0.kind == .uuid }) { return left }
        left = try holding(addresses: keys.addresses, among: left, texts)
        for id in keys.shortIDs {
            let indexed = left.filter { texts($0)?.flags.contains(.indexedIDs) == true }
            left.subtract(indexed.without(try holding(id, among: indexed)))
        }
        if keys.words.isEmpty { return left }
        let indexed = left.filter { texts($0)?.flags.contains(.indexedWords) == true }
        guard summary.keyBytes < indexed.population * Self.filterBytesPerBlock else { return left }
        return left.without(indexed.without(try holding(bloomKeys: keys.words, among: indexed, texts)))
    }

    private func holding(addresses: [UInt64], among blocks: RowBits, _ texts: (Int) -> Texts?) throws(StorageError) -> RowBits {
        var left = blocks
        for address in addresses {
            let indexed = left.filter { texts($0)?.flags.contains(.unindexedAddresses) == false }
            left.subtract(indexed.without(try named(address, among: indexed)))
        }
        return left
    }

    /// Returns the blocks that may hold the ID, or a longer one that begins with it. For one more digit, all ten are looked up.
    private func holding(_ wanted: NeedleKeys.ID, among blocks: RowBits) throws(StorageError) -> RowBits {
        let id = wanted.id
        var found = try named(id.key, among: blocks)
        if wanted.isBounded { return found }
        let longer = try named(id.key(ofLongerThan: id.digits), among: blocks)
        found.formUnion(try named(id.key(ofLongerThan: id.digits + 1), among: longer))
        for digit: UInt64 in 0...9 { found.formUnion(try named(id.appending(digit).key, among: longer)) }
        return found
    }

    /// Returns the blocks that may have the run, or a longer one that contains it.
    private func holding(_ run: NeedleKeys.Run, among blocks: RowBits, _ texts: (Int) -> Texts?) throws(StorageError) -> RowBits {
        var found = RowBits(none: blocks.count)
        var byKey = found
        var byPieces = found
        for block in blocks.rows.lazy.map({ Int($0) }) {
            let known = texts(block) ?? Texts()
            let lengths = known.runs[run.kind]
            if run.length > lengths.longest { continue }
            let hasKey = run.length >= lengths.wholeFrom
            // The length of the shortest run that may contain it, and that its key does not find.
            let shortest = min(hasKey ? run.length + 1 : run.length, RunCoverage.lengthMax)
            let isBounded = run.isBounded || run.isBoundedUnlessEscaped && !known.mayJoinRuns
            if hasKey && (isBounded || run.length == lengths.longest) {
                byKey.insert(block)
            } else if shortest >= lengths.piecesFrom {
                if hasKey { byKey.insert(block) }
                byPieces.insert(block)
            } else {
                found.insert(block)
            }
        }
        found.formUnion(try named(run.key, among: byKey))
        found.formUnion(try holding(pieces: run.pieces, among: byPieces))
        return found
    }

    /// Returns the blocks that have a piece of each window.
    private func holding(pieces windows: [[UInt64]], among blocks: RowBits) throws(StorageError) -> RowBits {
        var left = blocks
        for window in windows where !left.isEmpty {
            var found = RowBits(none: blocks.count)
            for key in window { found.formUnion(try named(key, among: left)) }
            left = found
        }
        return left
    }

    private func holding(bloomKeys: [UInt64], among blocks: RowBits, _ texts: (Int) -> Texts?) throws(StorageError) -> RowBits {
        guard !blocks.isEmpty, let filters = try bloomFilters() else { return blocks }
        return blocks.filter { texts($0).map { KeyFilter.mayHold(filters[$0.keys], bloomKeys) } ?? true }
    }

    /// Returns the blocks that the ID index names for a key.
    private func named(_ key: UInt64, among blocks: RowBits) throws(StorageError) -> RowBits {
        guard !blocks.isEmpty, let named = try blocksWithID(key) else { return blocks }
        var found = RowBits(none: blocks.count)
        for block in named where block < blocks.count && blocks[block] { found.insert(block) }
        return found
    }
}
