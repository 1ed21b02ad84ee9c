import LogColumns
import LogModel
import LogScan

/// The structured metadata of a block: which rows it lets pass, and the sets of those that count.
extension SegmentReader {
    /// Why the filters leave no row of the block; nil: they may leave some.
    func ruledOut(_ number: Int, by filters: [MetadataFilter], _ skip: SegmentFilters, _ scratch: Scratch) throws(StorageError)
        -> BlockSkips.Reason?
    {
        if filters.isEmpty { return nil }
        let metadata = directory.blocks[number][.metadata]
        if metadata.rawBytes == 0 { return filters.contains { !$0.mayPass(nil) } ? .template : nil }
        guard metadata.codec == .columns else { return nil }
        let index = try index(scratch)
        var reason: BlockSkips.Reason?
        try decoding(number) {
            guard let block = try index.block(number, .metadata, for: scratch) else { return }
            // Each filter is evaluated once: `skip` reads caches that other queries change.
            for filter in filters where reason == nil { reason = MetadataColumns.ruledOut(block, by: filter, index, filters: skip) }
        }
        return reason
    }

    /// Takes the rows out that fail the metadata filters, and of the request what it says of values whose name metadata has: what parsers find
    /// there has another.
    ///
    /// - Returns: where the sets are to be had that are wanted; nil: the batch has them, or there are none.
    func selectByMetadata(
        _ number: Int, _ request: inout ScanRequest, _ leeway: inout ScanLeeway, _ batch: inout LogBatch, _ scratch: Scratch,
        _ statistics: inout QueryStatistics
    ) throws(StorageError) -> MetadataColumns? {
        let stored = directory.blocks[number][.metadata]
        batch.metadataSets = [[]]
        batch.metadataCodes.removeAll(keepingCapacity: true)
        let tested = request.stageTest?.labels ?? []
        let readsValues = !request.valueFilters.isEmpty || !tested.isEmpty || leeway.measured != nil
        guard stored.rawBytes > 0, leeway.readsMetadata || !request.metadataFilters.isEmpty || readsValues else { return nil }
        if lacksAllNames(number, of: request, leeway) { return nil }
        statistics.compressedBytesRead += stored.storedBytes
        guard stored.codec == .columns && !request.isPlain else {
            try readMetadata(number, into: &batch, scratch)
            let sets = batch.metadataSets
            func has(_ name: String) -> Bool { sets.contains { $0.contains { $0.name == name } } }
            request.valueFilters.removeAll { $0.labels.contains(where: has) }
            if let measured = leeway.measured, has(measured) { leeway.measured = nil }
            if request.lineSources.contains(where: has) { (request.valueFilters, leeway.measured) = ([], nil) }
            if tested.contains(where: has) { request.stageTest = nil }
            if let names = leeway.metadataNames, !request.isPlain { MetadataDictionary.narrow(&batch, to: names) }
            return nil
        }
        var columns: MetadataColumns?
        try decoding(number) {
            var names = Set(request.metadataFilters.map(\.name) + request.valueFilters.flatMap(\.labels) + request.lineSources + tested)
            names.formUnion((leeway.metadataNames ?? []).union(leeway.measured.map { [$0] } ?? []))
            let metadata = try metadataColumns(number, names: names, times: batch.timestamps, scratch)
            columns = metadata
            if !request.metadataFilters.isEmpty {
                var rows = RowBits(batch.selection, count: batch.count)
                statistics.pruned.byMetadata += rows.population
                for filter in request.metadataFilters { try metadata.apply(filter, to: &rows) }
                statistics.pruned.byMetadata -= rows.population
                if batch.selection != nil || rows.population < batch.count { batch.selection = rows.rows }
            }
            var filters: [any ValueFilter] = []
            for filter in request.valueFilters where try !filter.labels.contains(where: metadata.has) { filters.append(filter) }
            request.valueFilters = filters
            if let measured = leeway.measured, try metadata.has(measured) { leeway.measured = nil }
            for name in request.lineSources where try metadata.has(name) { (request.valueFilters, leeway.measured) = ([], nil) }
            for name in tested where try metadata.has(name) { request.stageTest = nil }
        }
        return columns
    }

    /// Whether the summary proves that the block's metadata has none of the names that a scan looks at.
    private func lacksAllNames(_ number: Int, of request: ScanRequest, _ leeway: ScanLeeway) -> Bool {
        guard let summary = directory.summary, !request.isPlain, request.metadataFilters.allSatisfy({ $0.mayPass(nil) }),
            let read = leeway.readsMetadata ? leeway.metadataNames : []
        else { return false }
        var names = Array(read) + request.metadataFilters.map(\.name) + request.valueFilters.flatMap(\.labels)
        names += request.lineSources + (request.stageTest?.labels ?? [])
        if let measured = leeway.measured { names.append(measured) }
        return !names.contains { summary.mayHaveMetadata($0, in: number) }
    }

    /// Replaces the metadata of the batch by that of all rows; their times are there.
    func readMetadata(_ number: Int, into batch: inout LogBatch, _ scratch: Scratch) throws(StorageError) {
        batch.metadataSets = [[]]
        batch.metadataCodes.removeAll(keepingCapacity: true)
        if directory.blocks[number][.metadata].rawBytes == 0 { return }
        try decoding(number) {
            let (sets, codes) = try metadata(number, times: batch.timestamps, scratch)
            batch.metadataSets = try sets.map { try $0.withBytes { (bytes) throws(FormatError) in try MetadataCodec.decode(bytes) } }
            batch.metadataCodes = codes
        }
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
            let (sets, codes) = try metadata(number, times: entries.timestamps, scratch)
            for code in codes {
                entries.metadata += sets[Int(code)]
                entries.metadataEnds.append(UInt32(entries.metadata.count))
            }
        }
        return columns?.columns
    }

    private func metadata(_ number: Int, times: [Timestamp], _ scratch: Scratch) throws -> (sets: [[UInt8]], codes: [UInt32]) {
        let block = directory.blocks[number]
        guard block[.metadata].codec == .columns else {
            return try BlockDecoder.metadataBytes(try unpack(block[.metadata], scratch), rows: block.rows)
        }
        return try metadataColumns(number, times: times, scratch).allSets()
    }

    private func metadataColumns(_ number: Int, names: Set<String> = [], times: [Timestamp], _ scratch: Scratch) throws -> MetadataColumns {
        let block = try columnBlock(number, .metadata, times: times, readsAll: names.isEmpty, scratch)
        return try MetadataColumns(block, names: names, textBytes: directory.blocks[number][.metadata].rawBytes)
    }
}
