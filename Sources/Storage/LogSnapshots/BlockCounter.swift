import LogColumns
import LogModel
import LogScan
import LogSegments

/// Counts the rows of a scan's blocks from the indexes of their segments. A block is either counted
/// or read, as a whole.
struct BlockCounter {
    struct Task {
        var unit: Int
        var source: Int
        var block: Int
        var needsLevels: Bool
        /// Among the segment's counts; nil: each run lies within one pane.
        var table: Int?
    }

    /// A table, and for each of its sets the number in the result; nil: the sets are too many.
    private typealias Loaded = (source: Int, number: Int, table: CountTable, sets: [Int]?)

    private static let totalsMax = 1 << 12
    private static let kindsMax = 1 << 12
    /// Edges repeat with the step, so the first few of a run tell which table fits.
    private static let edgesChecked = 3

    private let scan: StoreScan
    private let demand: CountRequest
    private let names: [(name: String, isLevel: Bool, isHidable: Bool)]?
    private var counted = CountedRows()
    /// By stream and set, the row of `counted.kinds`.
    private var kinds: [Int: Int] = [:]
    private var setNumbers: [[UInt8]: Int] = [[]: 0]
    private var loaded: Loaded?
    /// By run of the current block: its stream in the scan, and the time in which its rows count.
    private var wanted: [(stream: Int, time: TimeRange)?] = []
    private var totals: [CountTable.Total] = []
    private var edges: [Timestamp] = []

    init(_ scan: StoreScan, _ demand: CountRequest) {
        self.scan = scan
        self.demand = demand
        names = demand.names?.map {
            ($0, CountLayout.levelNames.contains($0), demand.hidableNames.contains($0))
        }
    }

    /// Chooses the smallest table that can count a unit, without I/O; nil if it has to be read.
    mutating func task(for unit: Int) -> Task? {
        guard case .block(let source, let number) = scan.parts[unit] else { return nil }
        guard scan.editCandidates[source]?[number] == nil else { return nil }
        let reader = scan.readers[source]
        let block = reader.directory.blocks[number]
        selectRuns(of: block, unit: unit, source: source)
        guard let needsLevels = needsLevels(number, in: reader) else { return nil }
        edges.removeAll(keepingCapacity: true)
        for (index, run) in block.runs.enumerated() {
            guard let (stream, time) = wanted[index] else { continue }
            // The bounds of a run are rounded outward, and those of its block are exact.
            var first = max(run.first, block.first)
            let last = min(run.last, block.last)
            if scan.duplicates.mayRepeat(stream, in: source) { return nil }
            if time.end <= last { edges.append(time.end - 1) }
            for _ in 0..<Self.edgesChecked {
                let edge = demand.pane(at: first, within: time).sameTo
                if edge >= last { break }
                edges.append(edge)
                first = edge + 1
            }
        }
        var task = Task(unit: unit, source: source, block: number, needsLevels: needsLevels)
        let needsTemplates = demand.textFilter != nil
        if edges.isEmpty && !needsLevels && !demand.countsBytes && !needsTemplates { return task }
        var smallest = Int.max
        for (index, counts) in reader.directory.counts.enumerated().reversed() {
            let layout = counts.layout
            guard layout.hasLevels || !needsLevels, layout.hasBytes || !demand.countsBytes,
                layout.hasTemplates == needsTemplates, counts.stored.rawBytes < smallest,
                edges.allSatisfy(layout.endsSlot)
            else { continue }
            smallest = counts.stored.rawBytes
            task.table = index
        }
        return task.table == nil ? nil : task
    }

    private mutating func selectRuns(of block: SegmentDirectory.Block, unit: Int, source: Int) {
        wanted.removeAll(keepingCapacity: true)
        let numbers = scan.numbers[source]
        for run in block.runs {
            let stream = Int(numbers[run.stream])
            guard stream >= 0, scan.classes.number(of: stream) == scan.streamClasses[unit] else {
                wanted.append(nil)
                continue
            }
            let time = scan.time(of: stream)
            let overlaps = !time.isEmpty && time.overlaps(first: run.first, last: run.last)
            wanted.append(overlaps ? (stream, time) : nil)
        }
    }

    /// Nil if the query may read other metadata of the block than its levels.
    private func needsLevels(_ block: Int, in reader: SegmentReader) -> Bool? {
        if reader.directory.blocks[block][.metadata].rawBytes == 0 { return false }
        guard let names else { return reader.hasSearchedMetadata(block) ? nil : true }
        var needsLevels = false
        for (name, isLevel, isHidable) in names where reader.mayHaveMetadata(name, in: block) {
            let isHidden =
                isHidable
                && wanted.allSatisfy { $0.map { scan.streams[$0.stream].has(name) } ?? true }
            if isHidden { continue }
            guard isLevel else { return nil }
            needsLevels = true
        }
        return needsLevels
    }

    /// Returns false if the unit has to be read after all.
    mutating func count(_ task: Task) throws(StorageError) -> Bool {
        let reader = scan.readers[task.source]
        let block = reader.directory.blocks[task.block]
        selectRuns(of: block, unit: task.unit, source: task.source)
        totals.removeAll(keepingCapacity: true)
        guard let number = task.table else {
            for (index, run) in block.runs.enumerated() {
                let pane = demand.pane(at: max(run.first, block.first), within: wanted[index]?.time)
                guard let number = pane.number else { continue }
                totals.append(CountTable.Total(run: index, pane: number, rows: run.rows))
            }
            keepTotals(sets: [])
            return true
        }
        let loaded = try load(number, of: task.source)
        guard let sets = task.needsLevels ? loaded.sets : [] else { return false }
        var passing: [Bool]?
        if let filter = demand.textFilter {
            guard loaded.table.hasCounts(of: task.block) else { return false }
            passing = try scan.cache.scratch.with { (scratch) throws(StorageError) in
                try reader.templates(passing: filter, in: task.block, scratch)
            }
            // Pruning reports why a block has no passing row.
            guard passing?.contains(true) == true else { return false }
        }
        let isComplete = try reader.sum(
            task.block, in: loaded.table, passing: passing, into: &totals
        ) {
            [demand, wanted] run, time in demand.pane(at: time, within: wanted[run]?.time)
        }
        if isComplete { keepTotals(sets: sets) }
        return isComplete
    }

    private mutating func load(_ number: Int, of source: Int) throws(StorageError) -> Loaded {
        if let loaded, loaded.source == source, loaded.number == number { return loaded }
        let table = try scan.cache.scratch.with { (scratch) throws(StorageError) in
            try scan.readers[source].countTable(number, scratch)
        }
        var known = counted.kinds.metadataSets
        let sets = table.sets.map { set in
            let encoded = MetadataCodec.encode(set)
            let number = setNumbers[encoded] ?? known.count
            if number == known.count && number < CountLayout.setsMax {
                setNumbers[encoded] = number
                known.append(set)
            }
            return number
        }
        counted.kinds.metadataSets = known
        let next: Loaded = (source, number, table, sets.contains(CountLayout.setsMax) ? nil : sets)
        loaded = next
        return next
    }

    /// - Parameter sets: empty if levels are not told apart.
    private mutating func keepTotals(sets: [Int]) {
        var series = (run: -1, set: 0)
        var kind = 0
        for total in totals {
            let set = sets.isEmpty ? 0 : sets[total.set]
            if series != (total.run, set), let stream = wanted[total.run]?.stream {
                series = (total.run, set)
                kind = self.kind(stream: stream, set: set)
            }
            counted.totals.append(
                CountedRows.Total(
                    kind: kind, pane: total.pane, rows: total.rows, bytes: total.bytes))
        }
    }

    private mutating func kind(stream: Int, set: Int) -> Int {
        let key = stream * CountLayout.setsMax + set
        if let row = kinds[key] { return row }
        let row = kinds.count
        kinds[key] = row
        counted.kinds.runs.append(LogBatch.Run(stream: stream, rows: row..<row + 1))
        counted.kinds.timestamps.append(0)
        counted.kinds.metadataCodes.append(UInt32(set))
        return row
    }

    var isFull: Bool { counted.totals.count >= Self.totalsMax || kinds.count >= Self.kindsMax }

    /// Returns what has been counted since the last call.
    mutating func drain() -> CountedRows {
        var next = CountedRows()
        next.kinds.metadataSets = counted.kinds.metadataSets
        if isFull { next.totals.reserveCapacity(counted.totals.count) }
        kinds.removeAll(keepingCapacity: true)
        return exchange(&counted, with: next)
    }
}

extension CountRequest {
    /// Times outside the range are in no pane.
    @inline(__always)
    fileprivate func pane(at time: Timestamp, within range: TimeRange?) -> Pane {
        guard let range, time < range.end else { return (nil, .max) }
        if time < range.start { return (nil, range.start - 1) }
        let found = pane(time)
        return (found.number, min(found.sameTo, range.end - 1))
    }
}
