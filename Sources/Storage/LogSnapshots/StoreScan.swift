import LogColumns
import LogHead
import LogModel
import LogScan
import LogSegments
import LogStorage

/// A request over a snapshot: which streams, which blocks and which parts of the heads.
struct StoreScan: LogScan {
    enum Part {
        /// A block of segment number `source`.
        case block(source: Int, block: Int)
        /// Streams of a head, or a part of one.
        case head(source: Int, slices: [HeadSlice])
    }

    struct HeadSlice {
        var stream: Int
        /// A part of a stream whose times ascend; nil: all of the stream.
        var runs: [HeadColumns.Run]?
    }

    let request: ScanRequest
    var hints: ScanHints
    var ignoresPredicate = false
    private(set) var editCandidates: [Int: [Int: [EditSearch]]] = [:]
    private(set) var units: [ScanUnit] = []
    var planning = QueryStatistics()
    var indexedErrors: [ErrorIndex] = []
    /// By segment with an error index, and by its own stream numbers: the times of ``ScanHints/errors``.
    var errorTimes: [Int: [Int: [Timestamp]]] = [:]
    var summarizedOutcomes: [OutcomeSummary] = []
    /// By segment, and by its own stream numbers: all that is left to read of a summarized stream.
    var unsummarizedTimes: [Int: [Int: [TimeRange]]] = [:]
    let indexMemory = Budget.reservation()
    /// Those of the plan, without the streams of a segment that its index or summary covers.
    var numbers: [[Int32]]
    let heads: [HeadColumns]
    let cache: SegmentCache
    let plan: ScanPlan
    private(set) var parts: [Part] = []
    private var blockUnitCount = 0
    let classes: StreamClasses
    /// By unit: the class of the streams that it has of its block.
    private(set) var streamClasses: [Int] = []

    var streams: StreamList { plan.streams }
    var readers: [SegmentReader] { plan.readers }
    var starts: [Timestamp] { plan.starts }
    var duplicates: DuplicateFinder { plan.duplicates }

    /// Head units are cut at about this many bytes, so that each pass over one finds it in the CPU's cache.
    private static let headUnitBytes = 512 << 10
    /// A scan of so many blocks is long.
    private static let longScanUnitsMin = 32

    init(_ snapshot: StoreSnapshot, _ request: ScanRequest, _ hints: ScanHints) throws(StorageError) {
        cache = snapshot.view.cache
        heads = snapshot.view.heads
        let acceptsIndex = request.isPlain ? nil : hints.usesErrorIndex
        // The summary of a segment with an error index need not be read.
        let probe = acceptsIndex == nil ? SummaryProbe(hints.errors?.withoutSearch(request) ?? request) : nil
        let plan = try snapshot.plan(request, probe: probe)
        classes = StreamClasses(request, hints, streams: plan.streams)
        self.request = classes.common
        self.hints = hints
        self.plan = plan
        numbers = plan.numbers
        planning = plan.skipped
        if !hints.readsLines(for: request) { planning.bytesProcessed = 0 }
        planning.warnings = snapshot.view.gaps.warnings(in: request.time)
        try readErrorIndexes()
        try readOutcomeSummaries()
        editCandidates = try findEditCandidates()
        try listUnits()
    }

    private mutating func listUnits() throws(StorageError) {
        let hasAllStreams = indexedErrors.isEmpty && summarizedOutcomes.isEmpty
        let sources = readers.enumerated().filter { hasAllStreams || numbers[$0.offset].contains { $0 >= 0 } }
        // By class of streams.
        let usualProbes = sources.isEmpty ? [] : classes.requests.map { SummaryProbe($0) }
        let indexedProbes = errorTimes.keys.first.map { source in classes.requests.map { SummaryProbe(narrowed($0, for: source)) } }
        let readsLines = hints.readsLines(for: request)
        for (source, reader) in sources {
            let known = reader.reasonsKnown(request)
            let probes = errorTimes[source] == nil ? usualProbes : indexedProbes ?? usualProbes
            let candidates = try probes.map { (probe) throws(StorageError) in try self.candidates(in: reader, for: probe) }
            for (number, block) in reader.directory.blocks.enumerated() {
                if let owned = plan.owned[source], !block.runs.contains(where: { owned[$0.stream] }) { continue }
                guard request.time.overlaps(first: block.first, last: block.last) else {
                    planning.skips[.time] += 1
                    continue
                }
                var isWanted = false
                for streamClass in classes.requests.indices {
                    guard let unit = unit(of: block, number, in: source, streamClass: streamClass) else { continue }
                    isWanted = true
                    var reason = known.isEmpty ? nil : known[number]
                    if candidates[streamClass]?[number] == false || lacksWantedTimes(block, in: source) { reason = .filter }
                    if let reason, editCandidates[source]?[number]?.contains(where: { $0.edit.need == .unfilteredRows }) != true {
                        planning.skips[reason] += 1
                        Self.count(unit, readsLines: readsLines, &planning)
                    } else {
                        units.append(unit)
                        parts.append(.block(source: source, block: number))
                        streamClasses.append(streamClass)
                    }
                }
                if !isWanted { planning.skips[.stream] += 1 }
            }
        }
        blockUnitCount = units.count
        for offset in heads.indices { listHead(readers.count + offset, heads[offset]) }
        sortUnits()
    }

    /// By block, whether the segment's summary leaves it; nil: all are left.
    private func candidates(in reader: SegmentReader, for probe: SummaryProbe?) throws(StorageError) -> [Bool]? {
        guard let probe else { return nil }
        let blocks = try cache.scratch.with { (scratch) throws(StorageError) in
            try reader.candidates(for: probe, in: request.time, scratch: scratch)
        }
        guard let blocks else { return nil }
        var marks = [Bool](repeating: false, count: reader.directory.blocks.count)
        for block in blocks { marks[block] = true }
        return marks
    }

    /// Nil if the block has no rows of the request in streams of this class.
    private func unit(of block: SegmentDirectory.Block, _ number: Int, in source: Int, streamClass: Int) -> ScanUnit? {
        let numbers = numbers[source]
        var (rows, first, last) = (0, Timestamp.max, Timestamp.min)
        for run in block.runs where numbers[run.stream] >= 0 && request.time.overlaps(first: run.first, last: run.last) {
            guard classes.number(of: Int(numbers[run.stream])) == streamClass else { continue }
            if isSummarized(run, in: source) { continue }
            rows += run.rows
            first = min(first, run.first)
            last = max(last, run.last)
        }
        if rows == 0 { return nil }
        return ScanUnit(
            first: first, last: last, rows: rows, bytes: block[.lines].rawBytes * rows / max(1, block.rows),
            arrival: plan.ranks[source] << 32 | number)
    }

    /// The request with the labels that the streams of a unit may have.
    func request(of unit: Int) -> ScanRequest { classes.requests[streamClasses[unit]] }

    private mutating func sortUnits() {
        let isNewestFirst = request.order == .newestFirst
        // Descending is ascending of the complement.
        var keys = units.enumerated().map { at, unit in
            isNewestFirst ? (time: ~unit.last, arrival: ~unit.arrival, at: at) : (time: unit.first, arrival: unit.arrival, at: at)
        }
        keys.sort { $0.time == $1.time ? $0.arrival < $1.arrival : $0.time < $1.time }
        units = keys.map { units[$0.at] }
        parts = keys.map { parts[$0.at] }
        streamClasses = keys.map { streamClasses[$0.at] }
    }

    /// What a unit counts for, read or not.
    private static func count(_ unit: ScanUnit, readsLines: Bool, _ statistics: inout QueryStatistics) {
        statistics.linesProcessed += unit.rows
        if readsLines { statistics.bytesProcessed += unit.bytes }
    }

    /// Small streams share a unit; a large one whose times ascend is cut into several.
    private mutating func listHead(_ source: Int, _ head: HeadColumns) {
        var made = 0
        var open = ScanUnit(first: .max, last: .min, rows: 0, bytes: 0, arrival: plan.ranks[source] << 32)
        var slices: [HeadSlice] = []
        func close() {
            if slices.isEmpty { return }
            units.append(open)
            parts.append(.head(source: source, slices: slices))
            // A head's unit has streams of all classes.
            streamClasses.append(0)
            made += 1
            open = ScanUnit(first: .max, last: .min, rows: 0, bytes: 0, arrival: plan.ranks[source] << 32 | made)
            slices = []
        }
        func note(first: Timestamp, last: Timestamp, rows: Int, bytes: Int) {
            open.first = min(open.first, first)
            open.last = max(open.last, last)
            open.rows += rows
            open.bytes += bytes
            if open.bytes >= Self.headUnitBytes { close() }
        }
        for (id, stream) in head.streams.enumerated() where numbers[source][id] >= 0 {
            if stream.isAscending && stream.bytes > Self.headUnitBytes {
                head.forEachRun(of: id, near: request.time) { run in
                    let chunk = head.chunks[run.chunk]
                    let (first, last) = (chunk.timestamps[run.rows.lowerBound], chunk.timestamps[run.rows.upperBound - 1])
                    if !request.time.overlaps(first: first, last: last) { return }
                    if slices.last?.stream != id { slices.append(HeadSlice(stream: id, runs: [])) }
                    slices[slices.count - 1].runs!.append(run)
                    note(first: first, last: last, rows: run.rows.count, bytes: head.byteCount(of: run))
                }
            } else {
                slices.append(HeadSlice(stream: id))
                note(first: stream.first, last: stream.last, rows: stream.rows, bytes: stream.bytes)
            }
        }
        close()
    }

    func readAhead(mayStopEarly: Bool) -> (any UnitReadAhead)? {
        BlockReadAhead(self, readsRows: true, mayStopEarly: mayStopEarly && hints.times == nil)
    }

    func read(_ unit: Int, within time: TimeRange, into batch: inout LogBatch, statistics: inout QueryStatistics) throws(StorageError) {
        let scan = try adapted(toEditsIn: unit) ?? self
        switch parts[unit] {
        case .block(let source, let block): try scan.readBlock(source, block, streamClasses[unit], time, into: &batch, &statistics)
        case .head(let source, let slices): try scan.readHead(source, slices, time, into: &batch, &statistics)
        }
        if scan.ignoresPredicate { batch.openRows = .untested }
        // A search that was interrupted has an arbitrary result.
        try StorageError.underBudget(Budget.check)
        batch.checkInvariants(streamCount: streams.count)
        Self.count(units[unit], readsLines: hints.readsLines(for: request), &statistics)
    }

    private func readBlock(
        _ source: Int, _ number: Int, _ streamClass: Int, _ time: TimeRange, into batch: inout LogBatch, _ statistics: inout QueryStatistics
    ) throws(StorageError) {
        let reader = readers[source]
        var request = narrowed(classes.requests[streamClass], for: source)
        request.predicate = ignoresPredicate ? .all([]) : request.predicate.current
        try (bypassesCache(reader) ? cache.plainScratch : cache.scratch).with { [request] (scratch) throws(StorageError) in
            if let reason = try reader.ruledOut(number, by: request, scratch: scratch) {
                statistics.skips[reason] += 1
                batch.clear()
                return
            }
            statistics.blocksRead += 1
            let hasTimes = try !fillStepTimes(source, number, time, into: &batch, scratch)
            if hasTimes { statistics.compressedBytesRead += try reader.readTimes(number, into: &batch, scratch: scratch) }
            try select(source, number, streamClass, time, in: &batch, &statistics)
            if batch.runs.isEmpty {
                batch.lineEnds.removeAll(keepingCapacity: true)
                batch.metadataCodes.removeAll(keepingCapacity: true)
                return
            }
            try reader.readRows(number, request, hints, into: &batch, hasTimes: hasTimes, scratch: scratch, statistics: &statistics)
        }
    }

    /// Filling the block cache costs a long scan a fifth of its time, and most are never repeated (decision 0049).
    private func bypassesCache(_ reader: SegmentReader) -> Bool {
        if request.isPlain { return true }
        guard blockUnitCount >= Self.longScanUnitsMin, let budget = Budget.current else { return false }
        // Without a page cache, a repetition would download the blocks again.
        if let remote = reader.remote, remote.isCached(reader.tail) == nil { return false }
        return reader.claimFirstLongScan(by: budget)
    }

    /// Of a block whose times are there: the rows of matching streams inside the time range, without copies.
    func select(
        _ source: Int, _ number: Int, _ streamClass: Int, _ time: TimeRange, in batch: inout LogBatch, _ statistics: inout QueryStatistics
    ) throws(StorageError) {
        var selection = RowSelection(total: batch.count)
        batch.runs.removeAll(keepingCapacity: true)
        batch.openRows = .untested
        batch.forgetLineCodes()
        var start = 0
        for run in readers[source].directory.blocks[number].runs {
            defer { start += run.rows }
            let stream = Int(numbers[source][run.stream])
            guard stream >= 0, classes.number(of: stream) == streamClass else { continue }
            let rows = batch.timestamps.rows(in: self.time(of: stream).intersection(time), of: start..<start + run.rows)
            if rows.isEmpty { continue }
            if let parts = unsummarized(rows, of: run.stream, in: source, batch.timestamps) {
                // A summarized stream has no copies.
                if !parts.isEmpty { batch.runs.append(LogBatch.Run(stream: stream, rows: rows)) }
                for part in parts { selection.add(part, without: []) }
                continue
            }
            let copies = try duplicates.duplicates(
                stream: stream, source: source, rows: rows, in: (number, start), timestamps: batch.timestamps)
            statistics.duplicates += copies.count
            batch.runs.append(LogBatch.Run(stream: stream, rows: rows))
            selection.add(rows, without: copies)
        }
        batch.selection = selection.rows
        selectErrors(source, number, in: &batch)
        if let times = hints.times {
            batch.selection = batch.rows(at: times)
            if batch.selection?.isEmpty == true { batch.runs.removeAll(keepingCapacity: true) }
        }
        if let most = hints.rowsMax { batch.keepFirst(most, request.order) }
    }

    private func readHead(
        _ source: Int, _ slices: [HeadSlice], _ time: TimeRange, into batch: inout LogBatch, _ statistics: inout QueryStatistics
    )
        throws(StorageError)
    {
        var columns = EntryColumns()
        swap(&columns.lines, &batch.lines)
        columns.lines.removeAll(keepingCapacity: true)
        batch.runs.removeAll(keepingCapacity: true)
        let head = heads[source - readers.count]
        // Metadata can be far larger than the lines: it is read in place, for the rows that pass.
        var copied: [HeadColumns.Run] = []
        var errors = ignoresPredicate ? nil : hints.errors.map(ErrorCandidates.init)
        for slice in slices {
            let stream = Int(numbers[source][slice.stream])
            let wanted = self.time(of: stream).intersection(time)
            let start = columns.count
            let firstRun = copied.count
            if let runs = slice.runs {
                for var run in runs {
                    run.rows = head.chunks[run.chunk].timestamps.rows(in: wanted, of: run.rows)
                    copied.append(run)
                }
            } else {
                head.forEachSortedRun(of: slice.stream, in: wanted) { copied.append($0) }
            }
            let isLevelHidden = errors != nil && streams[stream].has(ErrorIndex.levelName)
            for run in copied[firstRun...] {
                var chunk = head.chunks[run.chunk]
                if errors == nil {
                    (chunk.metadata, chunk.metadataEnds) = ([], [])
                    columns.append(chunk, rows: run.rows)
                } else {
                    try errors?.copy(run.rows, of: chunk, isLevelHidden: isLevelHidden, to: &columns)
                }
            }
            if columns.count > start { batch.runs.append(LogBatch.Run(stream: stream, rows: start..<columns.count)) }
        }
        if head.isDigested && hints.readsLines(for: request) { LineDigest.expand(&columns) }
        var selection = RowSelection(total: columns.count)
        for run in batch.runs {
            let copies = try duplicates.duplicates(
                stream: run.stream, source: source, rows: run.rows, timestamps: columns.timestamps)
            statistics.duplicates += copies.count
            selection.add(run.rows, without: copies)
        }
        swap(&batch.lines, &columns.lines)
        swap(&batch.timestamps, &columns.timestamps)
        swap(&batch.lineEnds, &columns.lineEnds)
        batch.selection = selection.rows
        batch.openRows = .untested
        batch.forgetLineCodes()
        if let times = hints.times { batch.selection = batch.rows(at: times) }
        errors?.select(in: &batch)
        if let most = hints.rowsMax { batch.keepFirst(most, request.order) }
        statistics.pruned.byLines += LineSearch.apply(ignoresPredicate ? [] : request.conditions, to: &batch)
        // Most candidates for errors pass, so the predicate would only test them twice.
        if errors == nil { statistics.pruned.byFields += try prune(&batch, of: copied, in: head) }
        try head.fillMetadata(of: &batch, from: hints.readsMetadata ? copied : [], names: hints.metadataNames)
        statistics.headLines += batch.count
        statistics.headBytes += batch.lines.count + (errors?.omittedBytes ?? 0)
    }

    /// Entries, bytes and streams inside the range, as far as the directories know: of a stream that the range cuts through, the share of
    /// its time that lies inside. Only where copies have to be told apart rows are read.
    ///
    /// - Returns: also for each stream whether it has entries.
    func totals() throws(StorageError) -> (IndexTotals, [Bool]) {
        try duplicates.findAll()
        var totals = IndexTotals()
        var seen = [Bool](repeating: false, count: streams.count)
        var repeated = numbers.map { [Bool](repeating: false, count: $0.count) }
        func take(_ source: Int, _ local: Int, first: Timestamp, last: Timestamp, rows: Int, bytes: Int, isDistinct: Bool = true) {
            let stream = Int(numbers[source][local])
            guard stream >= 0 else { return }
            totals.chunks += 1
            // Where retention cuts, what is left is counted.
            if !isDistinct || duplicates.mayRepeat(stream, in: source) || first < starts[stream] {
                repeated[source][local] = true
            } else {
                seen[stream] = true
                let share = time(of: stream).share(ofFirst: first, last: last)
                totals.entries += Int(Double(rows) * share)
                // Loki's index knows sizes in KiB, and so its shares of them.
                totals.bytes += share == 1 ? bytes : Int(Double(bytes >> 10) * share) << 10
            }
        }
        for (source, reader) in readers.enumerated() {
            let streams = reader.directory.streams
            for id in 0..<streams.count {
                take(
                    source, id, first: streams.firsts[id], last: streams.lasts[id], rows: Int(streams.rows[id]),
                    bytes: streams.rawBytes[id])
            }
        }
        for (offset, head) in heads.enumerated() {
            for (id, stream) in head.streams.enumerated() {
                let number = Int(numbers[readers.count + offset][id])
                if number >= 0 && !stream.isAscending && !duplicates.mayRepeat(number, in: readers.count + offset) {
                    totals.chunks += 1
                    head.forEachSortedRun(of: id, in: time(of: number)) { run in
                        seen[number] = true
                        totals.entries += run.rows.count
                        totals.bytes += head.byteCount(of: run)
                    }
                    continue
                }
                take(
                    readers.count + offset, id, first: stream.first, last: stream.last, rows: stream.rows, bytes: stream.bytes,
                    isDistinct: stream.isAscending)
            }
        }
        try countRows(of: repeated, into: &totals, &seen)
        totals.streams = seen.count { $0 }
        return (totals, seen)
    }

    /// What the request asks of a stream, without what has expired there.
    func time(of stream: Int) -> TimeRange {
        TimeRange(start: max(request.time.start, starts[stream]), end: request.time.end)
    }

    /// The source of a unit, and the source's numbers of the streams in it.
    func place(of unit: Int) -> (source: Int, locals: [Int]) {
        switch parts[unit] {
        case .block(let source, let block): (source, readers[source].directory.blocks[block].runs.map(\.stream))
        case .head(let source, let slices): (source, slices.map(\.stream))
        }
    }

    private func countRows(of wanted: [[Bool]], into totals: inout IndexTotals, _ seen: inout [Bool]) throws(StorageError) {
        var batch = LogBatch()
        var statistics = QueryStatistics()
        func streams(of unit: Int) -> Set<Int> {
            let (source, locals) = place(of: unit)
            return Set(locals.filter { wanted[source][$0] }.map { Int(numbers[source][$0]) })
        }
        let readAhead = readAhead(mayStopEarly: false)
        for unit in parts.indices {
            let wantedStreams = streams(of: unit)
            if wantedStreams.isEmpty { continue }
            let held = try readAhead?.prepare(unit) { !streams(of: $0).isEmpty }
            defer { withExtendedLifetime(held) {} }
            try read(unit, into: &batch, statistics: &statistics)
            let selected = batch.selection.map(Set.init)
            let metadataBytes = batch.metadataSets.map { MetadataCodec.encode($0).count }
            for run in batch.runs where wantedStreams.contains(run.stream) {
                for row in run.rows where selected?.contains(UInt32(row)) != false {
                    seen[run.stream] = true
                    totals.entries += 1
                    totals.bytes += batch.lineRange(row).count + metadataBytes[batch.metadataCode(row)]
                }
            }
        }
    }
}
