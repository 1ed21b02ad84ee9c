import LogModel
import LogScan
import LogSegments
import LogStorage

extension SegmentRewriting {
    /// Every row of the old segment, also those that have expired or that other segments repeat.
    public var snapshot: any LogSnapshot { StoreSnapshot(view) }

    /// Returns the number of the block that a unit of ``snapshot`` reads.
    public func block(of unit: ScanUnit) -> Int { unit.arrival & 0xFFFF_FFFF }

    /// Returns by wanted block the rows that other segments have too, each with one such segment.
    public func findDuplicates() throws -> [Int: [UInt32: UInt64]] {
        let request = ScanRequest(matching: try LabelMatching([]), time: .all)
        var found: [Int: [UInt32: UInt64]] = [:]
        try forEachOverlap { other, pair in
            do throws(StorageError) {
                let plan = try StoreSnapshot(pair).plan(request, probe: nil)
                for block in 0..<blocks where wantedBlocks?.contains(block) != false {
                    for row in try plan.duplicateRows(inBlock: block, ofSource: 1) {
                        found[block, default: [:]][row] = other
                    }
                }
            } catch {
                // No query returns the duplicates in a corrupt segment.
                if error.kind != .corrupt { throw error }
            }
        }
        return found
    }
}

extension ScanPlan {
    fileprivate func duplicateRows(inBlock block: Int, ofSource source: Int) throws(StorageError)
        -> [UInt32]
    {
        var batch = LogBatch()
        var rows: [UInt32] = []
        var start = 0
        for run in readers[source].directory.blocks[block].runs {
            defer { start += run.rows }
            let stream = Int(numbers[source][run.stream])
            guard stream >= 0, duplicates.mayRepeat(stream, in: source) else { continue }
            if batch.timestamps.isEmpty {
                _ = try duplicates.scratch.with { (scratch) throws(StorageError) in
                    try readers[source].readTimes(block, into: &batch, scratch: scratch)
                }
            }
            rows += try duplicates.duplicates(
                stream: stream, source: source, rows: start..<start + run.rows, in: (block, start),
                timestamps: batch.timestamps)
        }
        return rows
    }
}
