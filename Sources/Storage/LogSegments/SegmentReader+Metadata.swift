import LogColumns
import LogModel
import LogScan

/// The structured metadata of a block: which rows it lets pass, and the sets of those that count.
extension SegmentReader {
    /// Opens the metadata that a scan uses, and binds its names. Metadata that is not stored in columns is read into the batch.
    func openMetadata(
        _ number: Int, _ request: ScanRequest, _ hints: ScanHints, _ batch: inout LogBatch, _ scratch: Scratch,
        _ statistics: inout QueryStatistics
    ) throws(StorageError) -> BlockMetadata {
        let stored = directory.blocks[number][.metadata]
        batch.metadataSets = [[]]
        batch.metadataCodes.removeAll(keepingCapacity: true)
        batch.tagHashes = []
        let unbound = request.unboundNames(hints).subtracting(EntryTag.hiddenNames)
        let read = hints.readsMetadata ? hints.metadataNames : []
        let isUsed = read?.union(unbound).contains { request.isPlain || mayHaveMetadata($0, in: number) } ?? true
        var present: Set<String> = []
        var columns: MetadataColumns?
        var sets: (sets: [[Label]], codes: [UInt32])?
        if isUsed && stored.rawBytes > 0 {
            statistics.compressedBytesRead += stored.storedBytes
            if stored.codec == .columns && !request.isPlain {
                try decoding(number) {
                    let opened = try metadataColumns(
                        number, names: unbound.union(hints.metadataNames ?? []), times: batch.timestamps, scratch)
                    present = try unbound.filter { try opened.has($0) }
                    columns = opened
                }
            } else {
                try readMetadata(number, into: &batch, scratch)
                present = unbound.intersection(batch.metadataSets.lazy.joined().map(\.name))
                if !present.isEmpty && !request.isPlain { sets = (batch.metadataSets, batch.metadataCodes) }
                if let names = hints.metadataNames, !request.isPlain { MetadataDictionary.narrow(&batch, to: names.contains) }
            }
        }
        var metadata = BlockMetadata(scope: NameScope(streamLabels: request.streamLabels, metadataNames: present), columns: columns)
        if let (sets, codes) = sets { metadata.rowsOfSets = { BlockMetadata.rows(passing: $0, sets: sets, codes: codes) } }
        metadata.search = { [times = batch.timestamps] in try self.rowsOfMetadata(number, holding: $0, of: $1, times: times, scratch) }
        return metadata
    }

    /// Removes the rows that fail a conjunct that needs no lines.
    func prune(
        _ number: Int, by predicate: RowPredicate, _ metadata: BlockMetadata, _ batch: inout LogBatch, _ statistics: inout QueryStatistics
    )
        throws(StorageError)
    {
        let conjuncts = predicate.conjuncts.filter { !$0.leaves.contains(where: metadata.scope.needsLines) }
        if conjuncts.isEmpty { return }
        let selected = RowBits(batch.selection, count: batch.count)
        var passing = selected
        try decoding(number) { passing = try metadata.rows(passing: conjuncts, among: selected) }
        statistics.pruned.byMetadata += selected.population - passing.population
        if passing != selected { batch.selection = passing.rows }
    }

    /// False if the directory or the summary proves that no row of the block has the name.
    public func mayHaveMetadata(_ name: String, in number: Int) -> Bool {
        directory.blocks[number][.metadata].rawBytes > 0 && directory.summary?.mayHaveMetadata(name, in: number) != false
    }

    public var mayHaveTags: Bool { directory.blocks.indices.contains { mayHaveMetadata(EntryTag.name, in: $0) } }

    /// False if no entry of the segment completes an entry that was stored before.
    public var mayReplaceEntries: Bool { directory.blocks.indices.contains { mayHaveMetadata(JoinTag.replacedName, in: $0) } }

    private func rowsOfMetadata(
        _ number: Int, holding factors: LineFactors, of rows: RowBits, times: [Timestamp], _ scratch: Scratch
    ) throws -> RowBits {
        guard !rows.isEmpty, hasSearchedMetadata(number) else { return RowBits([], count: times.count) }
        let range = directory.blocks[number][.metadata]
        let index = try index(scratch)
        guard try index.block(number, .metadata, for: scratch) != nil else {
            let (sets, codes) = try BlockDecoder.metadataBytes(try unpack(range, scratch), rows: times.count)
            return try MetadataSearch.rows(holding: factors, of: rows, sets: sets, codes: codes)
        }
        let block = try columnBlock(number, .metadata, times: times, readsAll: false, scratch)
        let filters = SegmentFilters(self, block: number, scratch: scratch)
        var search = ColumnSearch(block: block, filters: filters, lineBytes: range.rawBytes, map: index.map)
        let found = try MetadataSearch.rows(holding: factors, of: rows, in: &search)
        try filters.check()
        return found
    }

    public func hasSearchedMetadata(_ number: Int) -> Bool {
        directory.blocks[number][.metadata].rawBytes > 0 && directory.summary?.mayHaveSearchedMetadata(in: number) != false
    }

    /// Replaces the metadata of the batch by that of all rows; their times are there.
    func readMetadata(_ number: Int, into batch: inout LogBatch, _ scratch: Scratch) throws(StorageError) {
        batch.metadataSets = [[]]
        batch.metadataCodes.removeAll(keepingCapacity: true)
        if directory.blocks[number][.metadata].rawBytes == 0 { return }
        try decoding(number) {
            let (sets, codes) = try metadata(number, of: &batch, scratch)
            batch.metadataSets = try sets.map { try $0.withBytes { (bytes) throws(FormatError) in try MetadataCodec.decode(bytes) } }
            batch.metadataCodes = codes
        }
        EntryTag.hide(in: &batch)
    }

    /// The same for entries; answers the columns that it was read from, if any.
    func readMetadata(_ number: Int, into entries: inout EntryColumns, _ scratch: Scratch) throws(StorageError) -> ColumnBlock? {
        entries.metadata.removeAll(keepingCapacity: true)
        entries.metadataEnds.removeAll(keepingCapacity: true)
        let range = directory.blocks[number][.metadata]
        if range.rawBytes == 0 { return nil }
        var columns: MetadataColumns?
        try decoding(number) {
            if range.codec == .columns { columns = try metadataColumns(number, times: entries.timestamps, scratch) }
            if let columns { return try columns.append(to: &entries) }
            let (sets, codes) = try BlockDecoder.metadataBytes(try unpack(range, scratch), rows: entries.count)
            for code in codes {
                entries.metadata += sets[Int(code)]
                entries.metadataEnds.append(UInt32(entries.metadata.count))
            }
        }
        return columns?.columns
    }

    private func metadata(_ number: Int, of batch: inout LogBatch, _ scratch: Scratch) throws -> (sets: [[UInt8]], codes: [UInt32]) {
        let block = directory.blocks[number]
        guard block[.metadata].codec == .columns else {
            return try BlockDecoder.metadataBytes(try unpack(block[.metadata], scratch), rows: block.rows)
        }
        return try metadataColumns(number, times: batch.timestamps, scratch).allSets(tagHashes: &batch.tagHashes)
    }

    private func metadataColumns(_ number: Int, names: Set<String> = [], times: [Timestamp], _ scratch: Scratch) throws -> MetadataColumns {
        let block = try columnBlock(number, .metadata, times: times, readsAll: names.isEmpty, scratch)
        return try MetadataColumns(block, names: names, textBytes: directory.blocks[number][.metadata].rawBytes)
    }
}
