import LogColumns
import LogModel
import LogScan

/// Text filters, which a row passes by its line or by a metadata value.
extension SegmentReader {
    /// Why a text filter leaves no row of the block; nil: each may leave some.
    func ruledOut(_ number: Int, byTextsOf request: ScanRequest, _ filters: SegmentFilters, _ scratch: Scratch) throws(StorageError)
        -> BlockSkips.Reason?
    {
        if request.textFilters.isEmpty { return nil }
        let index = try index(scratch)
        var reason: BlockSkips.Reason?
        try decoding(number) {
            for factors in request.textFilters where reason == nil {
                var ofMetadata: BlockSkips.Reason? = .template
                if hasSearchedMetadata(number) {
                    ofMetadata = try index.block(number, .metadata, for: scratch).flatMap {
                        MetadataSearch.ruledOut($0, by: factors, index, filters: filters)
                    }
                }
                if request.excludesLines(holding: factors) {
                    reason = ofMetadata
                } else if ofMetadata != nil || filters.isDryRun {
                    let proof = try index.proof(number, filters: filters, for: scratch)
                    reason = proof?.ruledOut(by: [LineCondition(factors, isExact: false)])
                }
            }
        }
        return reason
    }

    /// Takes the rows out that fail a text filter, if the block's lines are columns.
    func selectByText(
        _ number: Int, _ request: ScanRequest, _ batch: inout LogBatch, _ scratch: Scratch, _ statistics: inout QueryStatistics
    ) throws(StorageError) {
        let lines = directory.blocks[number][.lines]
        if request.textFilters.isEmpty || request.isPlain || lines.codec != .columns || batch.selection?.isEmpty == true { return }
        let index = try index(scratch)
        let filters = SegmentFilters(self, block: number, scratch: scratch)
        var passing = RowBits(batch.selection, count: batch.count)
        let before = passing.population
        let hasMetadataColumns = directory.blocks[number][.metadata].codec == .columns
        try decoding(number) {
            let block = try columnBlock(number, times: batch.timestamps, readsAll: false, scratch)
            var search = ColumnSearch(block: block, filters: filters, lineBytes: lines.rawBytes, map: index.map)
            search.number = number
            for factors in request.textFilters where !passing.isEmpty {
                var others = passing
                // In columns, each row that the lines settle is one less to render.
                if hasMetadataColumns || !request.excludesLines(holding: factors) {
                    others.subtract(try search.rows(holding: factors, of: passing))
                }
                others.subtract(try rowsOfMetadata(number, holding: factors, of: others, times: batch.timestamps, filters, scratch))
                passing.subtract(others)
            }
            statistics.compressedBytesRead += block.usedBytes
            statistics.bytesRendered += search.bytesRendered
        }
        try filters.check()
        statistics.pruned.byLines += before - passing.population
        if passing.population < before { batch.selection = passing.rows }
    }

    private func rowsOfMetadata(
        _ number: Int, holding factors: LineFactors, of rows: RowBits, times: [Timestamp], _ filters: SegmentFilters, _ scratch: Scratch
    ) throws -> RowBits {
        guard !rows.isEmpty, hasSearchedMetadata(number) else { return RowBits([], count: times.count) }
        let range = directory.blocks[number][.metadata]
        let index = try index(scratch)
        guard let blockIndex = try index.block(number, .metadata, for: scratch) else {
            let (sets, codes) = try BlockDecoder.metadataBytes(try unpack(range, scratch), rows: times.count)
            return try MetadataSearch.rows(holding: factors, of: rows, sets: sets, codes: codes)
        }
        let block = try columnBlock(number, .metadata, times: times, readsAll: false, scratch)
        var search = ColumnSearch(
            block: block, filters: MetadataSearch.usable(filters, for: blockIndex), lineBytes: range.rawBytes, map: index.map)
        return try MetadataSearch.rows(holding: factors, of: rows, in: &search)
    }

    private func hasSearchedMetadata(_ number: Int) -> Bool {
        directory.blocks[number][.metadata].rawBytes > 0 && directory.summary?.mayHaveSearchedMetadata(in: number) != false
    }
}
