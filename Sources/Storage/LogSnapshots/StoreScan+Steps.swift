import LogColumns
import LogModel
import LogScan
import LogSegments

extension StoreScan {
    /// Gives all rows of each run its first time, if the caller cannot tell that from their own (``ScanHints/stepEnd``).
    ///
    /// - Returns: false if the timestamps of the block have to be read.
    func fillStepTimes(_ source: Int, _ number: Int, _ time: TimeRange, into batch: inout LogBatch, _ scratch: Scratch)
        throws(StorageError) -> Bool
    {
        guard let stepEnd = hints.stepEnd, !request.isPlain, hints.times == nil, hints.rowsMax == nil else { return false }
        if errorTimes[source] != nil || unsummarizedTimes[source] != nil { return false }
        let block = readers[source].directory.blocks[number]
        for run in block.runs {
            let stream = Int(numbers[source][run.stream])
            if stream < 0 { continue }
            // The bounds of a run are rounded outward, and those of its block are exact.
            let first = max(run.first, block.first)
            let last = min(run.last, block.last)
            let wanted = self.time(of: stream).intersection(time)
            if !wanted.overlaps(first: first, last: last) { continue }
            let isWhole = wanted.contains(first) && wanted.contains(last) && !duplicates.mayRepeat(stream, in: source)
            guard isWhole, last <= stepEnd(first) else { return false }
        }
        if try readers[source].metadataDependsOnTimes(number, scratch: scratch) { return false }
        batch.timestamps.removeAll(keepingCapacity: true)
        for run in block.runs { batch.timestamps += repeatElement(max(run.first, block.first), count: run.rows) }
        return true
    }
}
