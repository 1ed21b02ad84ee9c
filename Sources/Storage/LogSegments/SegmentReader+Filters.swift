import LogColumns
import LogModel
import LogScan
import ObjectStores
import Synchronization

/// The skip filters of one block. Proofs cannot throw, so a filter that fails to load rules nothing out, and ``check()`` reports the failure.
final class SegmentFilters: SkipFilters {
    private let reader: SegmentReader
    private let block: Int
    private let scratch: Scratch
    private var failure: StorageError?
    let isDryRun: Bool
    /// False: only what is in memory is consulted.
    var loads = true
    /// What a dry run has found to be missing.
    private(set) var missing = Set<FilterKind>()

    init(_ reader: SegmentReader, block: Int, scratch: Scratch, isDryRun: Bool = false) {
        (self.reader, self.block, self.scratch, self.isDryRun) = (reader, block, scratch, isDryRun)
    }

    func bytes(_ kind: FilterKind) -> [UInt8]? {
        guard reader.directory.isIndexed else { return nil }
        if let known = reader.loadedFilters(kind) { return known }
        if isDryRun { missing.insert(kind) }
        return load { () throws(StorageError) in try reader.filters(kind, scratch) }
    }

    func mayHaveMarkers(of needle: LineNeedle) -> Bool { reader.directory.summary?.mayHaveMarkers(of: needle, in: block) ?? true }

    private func load<T>(_ body: () throws(StorageError) -> T) -> T? {
        if isDryRun || !loads || failure != nil { return nil }
        do { return try body() } catch { failure = error }
        return nil
    }

    func check() throws(StorageError) { if let failure { throw failure } }
}

extension SegmentReader {
    /// A query may have thousands of needles.
    private static let knownIDsMax = 4096

    /// Returns why the block's index proves that no row passes the request's predicate; nil: some may.
    public func ruledOut(_ number: Int, by request: ScanRequest, scratch: Scratch) throws(StorageError) -> BlockSkips.Reason? {
        if !request.canRuleOutBlocks { return nil }
        let filters = SegmentFilters(self, block: number, scratch: scratch)
        let reason = try ruledOut(number, by: request, filters, scratch)
        try filters.check()
        return reason
    }

    private func ruledOut(_ number: Int, by request: ScanRequest, _ filters: SegmentFilters, _ scratch: Scratch) throws(StorageError)
        -> BlockSkips.Reason?
    {
        var reason: BlockSkips.Reason?
        try decoding(number) {
            let names = try request.unboundNames(.none).filter { name in
                try mayHaveMetadata(name, in: number) && index(scratch).mayHaveMetadata(name, in: number, for: scratch)
            }
            var pruner = BlockPruner(
                block: number, scope: NameScope(streamLabels: request.streamLabels, metadataNames: names),
                hasSearchedMetadata: hasSearchedMetadata(number), filters: filters, scratch: scratch, index: { try self.index(scratch) })
            pruner.mayHaveEscapes = directory.summary?.mayHaveEscapes(in: number) ?? true
            reason = try pruner.ruledOut(by: request.predicate)
        }
        return reason
    }

    /// Requests the block indexes. A search for text or fields gets small trigram filters with them, which saves a later request.
    public func prefetchIndex(for request: ScanRequest) -> [Prefetch] {
        let filters = directory.filters(.trigrams).range
        let hasNeedles = request.predicate.leaves.contains { if case .line = $0 { true } else { $0.label?.cues != nil } }
        let addsFilters = directory.isIndexed && !unloadedIndex.isEmpty && hasNeedles && filters.count <= 256 << 10
        return prefetch(addsFilters ? [unloadedIndex, filters] : [unloadedIndex])
    }

    /// Requests the filters that the proofs about these blocks will consult. Neighbouring blocks are alike, so a sample tells which.
    ///
    /// - Parameter kinds: collects those of several segments. One that a sample misses would cost a round trip of its own.
    public func prefetchFilters(
        of blocks: [(number: Int, request: ScanRequest)], kinds: inout Set<FilterKind>, scratch: Scratch
    ) throws(StorageError) -> [Prefetch] {
        for place in stride(from: 0, to: blocks.count, by: max(4, blocks.count / 16)) {
            let (number, request) = blocks[place]
            let filters = SegmentFilters(self, block: number, scratch: scratch, isDryRun: true)
            _ = try ruledOut(number, by: request, filters, scratch)
            kinds.formUnion(filters.missing)
        }
        return prefetchFilters(kinds)
    }

    public func prefetchFilters(_ kinds: Set<FilterKind>) -> [Prefetch] {
        prefetch(kinds.filter { loadedFilters($0) == nil }.map { directory.filters($0).range })
    }

    func prefetchIDs(_ hashes: [UInt64]) -> [Prefetch] {
        prefetch(hashes.flatMap { hash in directory.idGroups.map { IDIndex.page(of: hash, in: $0).range } }, caches: false)
    }

    func loadedFilters(_ kind: FilterKind) -> [UInt8]? {
        let range = directory.filters(kind)
        return range.rawBytes == 0 ? [] : knownFilters.withLock { $0[range.offset] }
    }

    /// The skip filters of all blocks; only a search needs them.
    func filters(_ kind: FilterKind, _ scratch: Scratch) throws(StorageError) -> [UInt8] {
        if let filters = loadedFilters(kind) { return filters }
        let range = directory.filters(kind)
        let filters = try reading("filters", bytes: range.rawBytes) { try Array(unpack(range, scratch)) }
        if knownFilters.withLock({ $0.updateValue(filters, forKey: range.offset) }) != nil { memory?.release(range.rawBytes) }
        return filters
    }

    /// The pages of the ID index that one search has read, by their offsets: a list of IDs meets each several times.
    final class IDPages {
        fileprivate static let countMax = 128
        fileprivate var pages: [Int: [UInt8]] = [:]
    }

    func blocks(holding hash: UInt64, pages: IDPages? = nil) throws(StorageError) -> [Int] {
        if let known = knownIDs.withLock({ $0[hash] }) { return known }
        let held = directory.idGroups.count > 1 ? prefetchIDs([hash]) : []
        defer { withExtendedLifetime(held) {} }
        let entryBytes = 96
        let blocks = try reading("ID index", bytes: entryBytes) {
            try directory.idGroups.flatMap {
                try IDIndex.blocks(holding: hash, in: $0, page: idPage(IDIndex.page(of: hash, in: $0), pages))
            }
        }
        let dropped = knownIDs.withLock { known in
            let before = known.count
            if before >= Self.knownIDsMax { known = [:] }
            known[hash] = blocks
            return before + 1 - known.count
        }
        memory?.release(dropped * entryBytes)
        return blocks
    }

    private func idPage(_ range: SegmentDirectory.ColumnRange, _ known: IDPages? = nil) throws -> [UInt8] {
        if let page = known?.pages[range.offset] { return page }
        let page = try object.readUncached(range.range)
        try page.withUnsafeBytes { try Self.verify($0, are: range) }
        if let known, known.pages.count < IDPages.countMax { known.pages[range.offset] = page }
        return page
    }

    func verifyIDIndex() throws(StorageError) {
        try reading("ID index", bytes: 0) { for page in directory.idGroups.flatMap(\.pages) { _ = try idPage(page) } }
    }
}

extension ScanRequest {
    public var canRuleOutBlocks: Bool {
        if isPlain { return false }
        return predicate.leaves.contains { test in
            switch test {
            case .line, .metadataValue, .literals: true
            case .label(let label): NameScope(streamLabels: streamLabels).binding(of: label.origin) != .stream
            case .dynamic, .stages: false
            }
        }
    }
}
