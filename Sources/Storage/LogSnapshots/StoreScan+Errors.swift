import LogCatalog
import LogModel
import LogScan
import LogSegments

/// How a scan for errors avoids the other rows.
extension StoreScan {
    /// Fills `indexedErrors` and `errorTimes`, as far as the hints ask for them.
    mutating func readErrorIndexes() throws(StorageError) {
        let wanted = hints.errors?.usesIndex == true ? hints.errors : nil
        guard !request.isPlain, wanted != nil || hints.usesErrorIndex != nil else { return }
        if hints.usesErrorIndex != nil { try duplicates.findAll() }
        let sources = readers.indices.filter { source in
            let time = plan.segments[source].record.time
            return numbers[source].contains { $0 >= 0 }
                && hints.times?[...].within(time).isEmpty != true
        }
        // Segments repeat the same groups, which the caller then handles only once.
        var joined = ErrorIndexBuilder()
        try cache.derived.forEachErrorIndex(of: sources.map { plan.segments[$0] }) {
            (number, index) throws(StorageError) in
            if 2 * indexMemory.bytes > request.directoryBytesMax { throw .sliceTooLarge }
            let source = sources[number]
            var bytes = -joined.memoryBytes
            if let accepts = hints.usesErrorIndex {
                let taken = takeStreams(of: source, index, where: accepts)
                joined.add(taken, stepEnd: hints.errorStepEnd)
            }
            bytes += joined.memoryBytes
            if let wanted, numbers[source].contains(where: { $0 >= 0 }) {
                let rest = index.selecting { numbers[source][$0] < 0 ? nil : ($0, request.time) }
                let times = wanted.times(in: rest, among: hints.times)
                errorTimes[source] = times
                bytes += times.values.reduce(0) { $0 + 64 + 8 * $1.count }
            }
            try StorageError.underBudget { [indexMemory, bytes] () throws(BudgetError) in
                try indexMemory.reserve(bytes)
            }
        }
        guard hints.usesErrorIndex != nil else { return }
        let copy = Budget.reservation()
        try StorageError.underBudget { () throws(BudgetError) in
            try copy.reserve(joined.memoryBytes)
        }
        indexedErrors = withExtendedLifetime(copy) { [joined.finish()] }
    }

    /// Removes streams of a segment from the scan, and returns their errors.
    private mutating func takeStreams(
        of source: Int, _ index: ErrorIndex, where accepts: (Labels, TimeRange) -> Bool
    ) -> ErrorIndex {
        let covered = coveredStreams(of: source, where: accepts)
        for local in covered.indices where covered[local] != nil { leaveOut(local, of: source) }
        return index.selecting { covered[$0] }
    }

    /// Returns, for each stream of a segment for which a derived object holds, its number in the
    /// scan and its time. It does not hold if some rows may be copies of an earlier segment's.
    func coveredStreams(
        of source: Int, where accepts: (Labels, TimeRange) -> Bool
    ) -> [(stream: Int, time: TimeRange)?] {
        let table = readers[source].directory.streams
        var covered = [(stream: Int, time: TimeRange)?](repeating: nil, count: table.count)
        for local in 0..<table.count where numbers[source][local] >= 0 {
            let stream = Int(numbers[source][local])
            let time = time(of: stream)
            let stored = TimeRange(first: table.firsts[local], last: table.lasts[local])
            guard !duplicates.mayRepeat(stream, in: source),
                accepts(streams[stream], time.intersection(stored))
            else { continue }
            covered[local] = (stream, time)
        }
        return covered
    }

    mutating func leaveOut(_ local: Int, of source: Int) {
        numbers[source][local] = -1
        planning.linesProcessed += Int(readers[source].directory.streams.rows[local])
    }

    /// Returns what is left of a request after the error index of a segment.
    func narrowed(_ request: ScanRequest, for source: Int) -> ScanRequest {
        errorTimes[source] == nil ? request : hints.errors?.withoutSearch(request) ?? request
    }

    /// Whether the error index or ``ScanHints/times`` rule out a block.
    func lacksWantedTimes(_ block: SegmentDirectory.Block, in source: Int) -> Bool {
        let bounds = TimeRange(first: block.first, last: block.last)
        if hints.times?[...].within(bounds).isEmpty == true { return true }
        guard let times = errorTimes[source] else { return false }
        return block.runs.allSatisfy { run in
            let time = TimeRange(first: run.first, last: run.last).intersection(bounds)
            return times[run.stream]?[...].within(time).isEmpty ?? true
        }
    }

    /// Narrows the selection of a block to the rows at the times of their stream's errors.
    func selectErrors(_ source: Int, _ number: Int, in batch: inout LogBatch) {
        guard !ignoresPredicate, let times = errorTimes[source] else { return }
        var found: [UInt32] = []
        var end = 0
        for run in readers[source].directory.blocks[number].runs {
            var row = end
            end += run.rows
            let bounds = TimeRange(first: run.first, last: run.last)
            for time in times[run.stream]?[...].within(bounds) ?? [] {
                while row < end && batch.timestamps[row] <= time {
                    if batch.timestamps[row] == time { found.append(UInt32(row)) }
                    row += 1
                }
            }
        }
        batch.selection = batch.selection.map { RowLists.intersection($0, found) } ?? found
        if batch.selection?.isEmpty == true { batch.runs.removeAll(keepingCapacity: true) }
    }
}
