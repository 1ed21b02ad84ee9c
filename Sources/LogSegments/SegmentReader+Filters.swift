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
    /// What a dry run has found to be missing.
    private(set) var missing = (filters: Set<FilterKind>(), ids: Set<UInt64>())

    init(_ reader: SegmentReader, block: Int, scratch: Scratch, isDryRun: Bool = false) {
        (self.reader, self.block, self.scratch, self.isDryRun) = (reader, block, scratch, isDryRun)
    }

    var indexesIDs: Bool { !reader.directory.idGroups.isEmpty }

    func bytes(_ kind: FilterKind) -> [UInt8]? {
        if let known = reader.loadedFilters(kind) { return known }
        if isDryRun { missing.filters.insert(kind) }
        return load { () throws(StorageError) in try reader.filters(kind, scratch) }
    }

    func mayHaveID(_ hash: UInt64) -> Bool {
        if let blocks = reader.knownIDs.withLock({ $0[hash] }) { return blocks.contains(block) }
        if isDryRun { missing.ids.insert(hash) }
        return load { () throws(StorageError) in try reader.blocks(holding: hash) }?.contains(block) ?? !isDryRun
    }

    private func load<T>(_ body: () throws(StorageError) -> T) -> T? {
        if isDryRun || failure != nil { return nil }
        do { return try body() } catch { failure = error }
        return nil
    }

    func check() throws(StorageError) { if let failure { throw failure } }
}

extension SegmentReader {
    /// A query may have thousands of needles.
    private static let knownIDsMax = 4096

    /// Why no row of the block can pass the request's conditions; nil: some may.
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
        var reason = try ruledOut(number, by: request.metadataFilters, filters, scratch)
        if reason == nil || filters.isDryRun { reason = try ruledOut(number, byTextsOf: request, filters, scratch) }
        guard reason == nil || filters.isDryRun, directory.blocks[number][.lines].codec == .columns, !request.conditions.isEmpty else {
            return reason
        }
        try decoding(number) { reason = try index(scratch).proof(number, filters: filters, for: scratch)?.ruledOut(by: request.conditions) }
        return reason
    }

    /// Whether the block's index proves that no line has the value that a field filter asks for.
    ///
    /// - Parameter request: without the filters whose label the block's metadata has.
    func lacksLiteral(_ number: Int, of request: ScanRequest, _ scratch: Scratch) throws(StorageError) -> Bool {
        // Shorter values are mostly present, and quickly compared.
        let needles = request.valueFilters.compactMap { $0.literals.count == 1 ? $0.literals[0].needle : nil }
            .filter { $0.bytes.count >= SegmentFormat.idDigitsMin }
        guard !needles.isEmpty, !request.isPlain, directory.blocks[number][.lines].codec == .columns else { return false }
        let filters = SegmentFilters(self, block: number, scratch: scratch)
        var isAbsent = false
        try decoding(number) {
            let index = try index(scratch)
            let proof = try index.proof(number, filters: filters, for: scratch)
            guard let proof, !proof.mayHaveBackslash(index.templates) else { return }
            isAbsent = proof.ruledOut(by: needles.map { LineCondition(.needle($0), isExact: false) }) != nil
        }
        try filters.check()
        return isAbsent
    }

    /// Requests the filters that the proofs about these blocks will consult. Neighbouring blocks are alike, so a sample tells which.
    public func prefetchFilters(of blocks: [Int], for request: ScanRequest, scratch: Scratch) throws(StorageError) -> [Prefetch] {
        var (kinds, ids) = (Set<FilterKind>(), Set<UInt64>())
        for place in stride(from: 0, to: blocks.count, by: max(4, blocks.count / 16)) {
            let filters = SegmentFilters(self, block: blocks[place], scratch: scratch, isDryRun: true)
            _ = try ruledOut(blocks[place], by: request, filters, scratch)
            kinds.formUnion(filters.missing.filters)
            ids.formUnion(filters.missing.ids)
        }
        return prefetch(kinds.map { directory.filters($0).range }) + prefetchIDs(Array(ids))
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
    public var canRuleOutBlocks: Bool { !isPlain && !(conditions.isEmpty && metadataFilters.isEmpty && textFilters.isEmpty) }
}
