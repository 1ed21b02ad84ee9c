import LogColumns
import LogModel
import LogScan

extension SegmentReader {
    /// Whether the statistics of a block's columns prove that none of its rows reaches the cutoff of a `sort`.
    public func isBeyondCutoff(_ number: Int, of request: ScanRequest, scratch: Scratch) throws(StorageError) -> Bool {
        let block = directory.blocks[number]
        guard let cutoff = request.valueFilters.first(where: \.isCutoff), !request.isPlain, block[.lines].codec == .columns else {
            return false
        }
        // Metadata of that name takes the label, whatever the line holds.
        let mayBeHidden = ([cutoff.label] + request.lineSources).contains { directory.summary?.mayHaveMetadata($0, in: number) != false }
        if mayBeHidden && block[.metadata].rawBytes > 0 { return false }
        var isBeyond = false
        try decoding(number) {
            let index = try index(scratch)
            isBeyond = try index.block(number, for: scratch)?.failsEveryRow(cutoff, templates: index.templates) == true
        }
        return isBeyond
    }
}
