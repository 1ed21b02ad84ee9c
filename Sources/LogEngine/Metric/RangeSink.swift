import LogModel
import LogQL
import LogScan

/// Takes the rows of a range aggregation: counts them into the windows of the grid, or gathers their values.
struct RangeSink: RowSink {
    /// What a row adds.
    enum Measure {
        /// One, and the bytes of its line, to each window it lies in.
        case counts(bytes: Bool)
        /// A sample, for aggregations of values.
        case samples(UnwrapStage)
    }

    struct Series: Sendable {
        /// Without the text of its labels, its counts and its samples.
        static let byteCount = 256

        var labels: Labels
        /// Of the rows in the window of each point, and of their bytes.
        var counts = StepCounts()
        var bytes = StepCounts()
        var times: [Timestamp] = []
        var values: [Double] = []
        /// How often each sample counts; empty: once.
        var weights: [Int] = []
        /// End of the pane that the last sample stands for.
        var lastPane = Timestamp.min

        @inline(__always)
        mutating func append(_ value: Double, at time: Timestamp) {
            times.append(time)
            values.append(value)
            if !weights.isEmpty { weights.append(1) }
        }
    }

    /// A sample in its arrays, and what sorting them takes.
    static let sampleBytes = 40
    private static let samplesPerReserve = 64
    /// Fewer are not worth gathering by kind.
    private static let rowsPerStepMin = 8

    private let measure: Measure
    private let grid: StepGrid
    private let range: Int64
    private let offset: Int64
    private let grouping: SeriesGrouping
    private let rejectsErrors: Bool
    /// The unwrapped label, where series do not have it.
    private let hidden: Int32?
    private let key: SeriesKey
    private let context: QueryContext
    private(set) var series: [Series] = []
    private var numbers = NumberedTexts()
    /// Keys hold name numbers, so `numbers` begins again when those do; equal series are merged at the end.
    private var keyed = (generation: 0, firstSeries: 0)
    private var keyBytes: [UInt8] = []
    private var lastKey: [UInt8] = []
    private var lastNumber = -1
    private var tally = KindTally()
    private var known: KnownSamples
    private let countsBytes: Bool
    private var spare = RowLabels()
    /// In which all samples are in the same windows.
    private var pane: (from: Timestamp, to: Timestamp) = (.max, .min)
    private(set) var passed = 0
    /// Where an instant query is cut; set when rows are counted.
    private let split: InstantSplit?
    /// A row of the block lies just on a cut.
    private(set) var touchedCut = false
    private var isNewBlock = true
    private var sinceCheck = 0
    /// How samples may be put together where there are too many; nil: each counts.
    private let panes: SamplePanes?
    /// Those of a pane are put together as they come.
    private let joinsSamples: Bool
    private let exact: ExactSamples?
    private var samples = 0
    /// So many more have their memory.
    private var samplesReserved = 0
    private var samplesMax: Int
    /// Memory that is held for series and samples.
    private(set) var reserved = 0
    /// The part of it for `numbers`.
    private var keyMemory = 0

    init(
        _ plan: RangePlan, grid: StepGrid, split: InstantSplit?, panes: SamplePanes?, exact: ExactSamples?, names: inout RowNames,
        context: QueryContext
    ) throws(QueryError) {
        let aggregation = plan.aggregation
        if let unwrap = aggregation.unwrap {
            measure = .samples(try UnwrapStage(unwrap, names: &names))
        } else {
            measure = .counts(bytes: aggregation.operation.function.countsBytes)
        }
        (self.panes, self.exact, joinsSamples) = (panes, exact, panes?.isExact == true && plan.combinesSamples)
        samplesMax = exact?.share ?? SamplePanes.samplesMax
        rejectsErrors = plan.rejectsErrors
        switch measure {
        case .counts: (self.split, hidden) = (split, nil)
        case .samples(let unwrap): (self.split, hidden) = (nil, plan.showsUnwrapped ? nil : unwrap.name)
        }
        self.grid = grid
        (range, offset, grouping) = (aggregation.range, aggregation.offset, plan.grouping)
        self.context = context
        key = SeriesKey(grouping, names: &names)
        known = KnownSamples(names: plan.pipeline.usedLabels)
        if case .counts(bytes: true) = measure { countsBytes = true } else { countsBytes = false }
    }

    mutating func begin(_ batch: LogBatch) { (touchedCut, isNewBlock) = (false, true) }

    mutating func take(_ rows: RunRows, _ labels: inout RunLabels, of batch: LogBatch, names: inout RowNames) throws(QueryError) {
        // Streams mostly differ in labels that the query does not read.
        if !known.begin(labels.stream) || isNewBlock { tally.begin(labels.kinds) }
        isNewBlock = false
        try tick(rows.count)
        guard case .counts = measure else {
            let kinds = labels.kinds
            return try rows.forEach { (row) throws(QueryError) in
                let kind = kinds[row]
                if !tally.knows(kind) { tally.learn(kind, try sample(of: row, &labels, batch, &names)) }
                let slot = tally.slots[kind]
                guard let series = slot.series else { return }
                let own = batch.lineValues.isEmpty ? .nan : batch.lineValues[row]
                try add(own.isNaN ? slot.value : own, at: batch.timestamps[row], to: series)
            }
        }
        if let split, split.cuts(rows, batch.timestamps, offset: offset) { touchedCut = true }
        if labels.kinds.codes.isEmpty && !countsBytes {
            if !tally.knows(0) { tally.learn(0, try sample(of: rows[0], &labels, batch, &names)) }
            guard let series = tally.slots[0].series else { return }
            passed += rows.count
            return try count(rows, batch.timestamps, in: series)
        }
        let steps = batch.timestamps[rows[rows.count - 1]].saturatingSubtract(batch.timestamps[rows[0]]) / grid.step
        if !grid.isInstant && rows.count / Self.rowsPerStepMin <= steps { return try countSingly(rows, &labels, batch, &names) }
        // Rows of a window come together, as times ascend.
        var place = 0
        while place < rows.count {
            let window = grid.windows(holding: batch.timestamps[rows[place]] &+ offset, range: range)
            let end = rows.place(behind: place, later: window.sameTo.saturatingSubtract(offset), batch.timestamps)
            if window.points != tally.points {
                try countTally()
                tally.points = window.points
            }
            try gather(rows[place..<end], &labels, batch, &names)
            place = end
        }
    }

    private mutating func countSingly(_ rows: RunRows, _ labels: inout RunLabels, _ batch: LogBatch, _ names: inout RowNames)
        throws(QueryError)
    {
        let kinds = labels.kinds
        var window = grid.windows(holding: batch.timestamps[rows[0]] &+ offset, range: range)
        for place in 0..<rows.count {
            let row = rows[place]
            let (kind, time) = (kinds[row], batch.timestamps[row] &+ offset)
            if !tally.knows(kind) { tally.learn(kind, try sample(of: row, &labels, batch, &names)) }
            guard let series = tally.slots[kind].series else { continue }
            if time > window.sameTo { window = grid.windows(holding: time, range: range) }
            passed += 1
            try count(series, window.points, 1, countsBytes ? Int64(batch.lineRange(row).count) : 0)
        }
    }

    /// Counts rows of one series, which are many, and few in each window.
    private mutating func count(_ rows: RunRows, _ times: [Timestamp], in number: Int) throws(QueryError) {
        var (end, first, held) = (Timestamp.min, 0..<0, Int64(0))
        try rows.forEach { (row) throws(QueryError) in
            let time = times[row] &+ offset
            if held == 0 || time > end {
                if held > 0 { try count(number, first, held, 0) }
                let window = grid.windows(holding: time, range: range)
                (end, first, held) = (window.sameTo, window.points, 0)
            }
            held += 1
        }
        if held > 0 { try count(number, first, held, 0) }
    }

    /// Tallies rows that are in the same windows.
    private mutating func gather(_ rows: RunRows, _ labels: inout RunLabels, _ batch: LogBatch, _ names: inout RowNames) throws(QueryError)
    {
        let kinds = labels.kinds
        let first = tally.add(rows, kinds, of: batch, countsBytes: countsBytes, series: series.count)
        passed += first.passed
        guard first.done < rows.count else { return }
        let rest = rows[first.done..<rows.count]
        try rest.forEach { (row) throws(QueryError) in
            if !tally.knows(kinds[row]) { tally.learn(kinds[row], try sample(of: row, &labels, batch, &names)) }
        }
        passed += tally.add(rest, kinds, of: batch, countsBytes: countsBytes, series: series.count).passed
    }

    private mutating func countTally() throws(QueryError) {
        for at in tally.touched.indices {
            let number = tally.touched[at]
            try count(number, tally.points, tally.totals[number].rows, tally.totals[number].bytes)
        }
        tally.clear()
    }

    /// Nil: such rows do not count.
    private mutating func sample(of row: Int, _ run: inout RunLabels, _ batch: LogBatch, _ names: inout RowNames) throws(QueryError)
        -> (series: Int, value: Double)?
    {
        let number = known.number(of: row, in: batch)
        if let number, let sample = known[number] { return sample }
        var labels = RowLabels()
        swap(&labels, &spare)
        defer { swap(&labels, &spare) }
        let sample = try run.make(&labels, of: row, in: batch, &names) ? sample(&labels, &names) : nil
        if let number { known[number] = .some(sample) }
        return sample
    }

    private mutating func sample(_ labels: inout RowLabels, _ names: inout RowNames) throws(QueryError) -> (series: Int, value: Double)? {
        var value = 0.0
        if case .samples(let unwrap) = measure {
            guard let unwrapped = unwrap.value(&labels) else { return nil }
            value = unwrapped
        }
        if rejectsErrors, let error = labels.error { throw Self.pipelineError(error, labels.labels(names, [.stream, .metadata, .parsed])) }
        return (try number(labels, &names), value)
    }

    mutating func take(_ row: Int, time: Timestamp, line: RowLine, labels: inout RowLabels, names: inout RowNames) throws(QueryError) {
        guard let sample = try sample(&labels, &names) else { return }
        try tick(1)
        guard case .counts = measure else { return try add(sample.value, at: time, to: sample.series) }
        passed += 1
        let shifted = time &+ offset
        if let split, split.isCut(shifted) { touchedCut = true }
        try count(sample.series, grid.windows(holding: shifted, range: range).points, 1, Int64(line.count))
    }

    /// Of each stream the number of its series, as long as rows have no labels but its own.
    mutating func groups(of streams: StreamList, names: inout RowNames) throws(QueryError) -> [Int] {
        var groups: [Int] = []
        groups.reserveCapacity(streams.count)
        var labels = RowLabels()
        for stream in streams {
            try tick(1)
            labels.reset(RowLabels.base(stream: stream, metadata: [], names: &names))
            groups.append(try number(labels, &names))
        }
        return groups
    }

    /// Takes rows that storage has counted for these groups.
    mutating func take(_ counts: KnownCounts, _ minutes: GridMinutes) throws(QueryError) {
        // Groups behind the last one that was counted are read.
        for number in 0..<counts.rows.count / max(1, minutes.points.count) {
            let start = number * minutes.points.count
            for (place, points) in minutes.points.enumerated() where counts.rows[start + place] > 0 {
                passed += counts.rows[start + place]
                try count(number, points, Int64(counts.rows[start + place]), Int64(counts.bytes[start + place]))
            }
        }
    }

    @inline(__always)
    private mutating func add(_ value: Double, at time: Timestamp, to number: Int) throws(QueryError) {
        passed += 1
        let time = time &+ offset
        if joinsSamples && join(value, at: time, in: number) { return }
        if samplesReserved == 0 { try makeRoom() }
        series[number].append(value, at: time)
        (samples, samplesReserved) = (samples + 1, samplesReserved - 1)
    }

    /// False: it is the first of its pane.
    private mutating func join(_ value: Double, at time: Timestamp, in number: Int) -> Bool {
        if time < pane.from || time > pane.to {
            let same = grid.windows(holding: time, range: range)
            pane = (same.sameFrom, same.sameTo)
        }
        guard let panes, series[number].lastPane == pane.to, let last = series[number].values.indices.last else {
            series[number].lastPane = pane.to
            return false
        }
        series[number].values[last] = panes.joined(series[number].values[last], value)
        return true
    }

    /// For the next samples, when those that had room are taken.
    @inline(never)
    private mutating func makeRoom() throws(QueryError) {
        let mayCondense = exact?.areTooMany(with: min(samples, Self.samplesPerReserve)) ?? true
        if mayCondense && samples > samplesMax, let panes { try condense(panes) }
        try reserve(Self.samplesPerReserve * Self.sampleBytes)
        samplesReserved = Self.samplesPerReserve
    }

    /// Puts samples together in every series. Where that gains little the next time comes later, and the memory of the query is the bound.
    private mutating func condense(_ panes: SamplePanes) throws(QueryError) {
        var left = 0
        for index in series.indices {
            try context.check()
            panes.condense(&series[index])
            series[index].lastPane = .min
            left += series[index].times.count
        }
        context.release((samples - left) * Self.sampleBytes)
        reserved -= (samples - left) * Self.sampleBytes
        samples = left
        samplesMax = max(samplesMax, 2 * left)
    }

    private mutating func reserve(_ bytes: Int) throws(QueryError) {
        try context.reserve(bytes)
        reserved += bytes
    }

    private mutating func tick(_ rows: Int) throws(QueryError) {
        sinceCheck += rows
        if sinceCheck > 8192 {
            sinceCheck = 0
            try context.check()
        }
    }

    private mutating func count(_ number: Int, _ points: Range<Int>, _ rows: Int64, _ bytes: Int64) throws(QueryError) {
        if points.isEmpty { return }
        var grown = series[number].counts.add(rows, to: points, pointsMax: grid.count)
        if countsBytes { grown += series[number].bytes.add(bytes, to: points, pointsMax: grid.count) }
        if grown > 0 { try reserve(grown) }
    }

    /// - Parameter names: inout, as what is passed by value from a place that may change is copied each time.
    private mutating func number(_ labels: RowLabels, _ names: inout RowNames) throws(QueryError) -> Int {
        if key.holdsParsedNames && keyed.generation != names.table.generation {
            (numbers, lastNumber, keyed) = (NumberedTexts(), -1, (names.table.generation, series.count))
        }
        keyBytes.removeAll(keepingCapacity: true)
        key.append(labels, except: hidden, to: &keyBytes)
        if lastNumber >= 0 && keyBytes == lastKey { return lastNumber }
        swap(&lastKey, &keyBytes)
        let (number, isNew) = lastKey.withUnsafeBytes { numbers.number(of: $0) }
        lastNumber = keyed.firstSeries + number
        if !isNew { return lastNumber }
        keyMemory += 64 + 2 * lastKey.count
        try reserve(64 + 2 * lastKey.count + Series.byteCount + lastKey.count)
        if let name = key.labels(labels, except: hidden) {
            series.append(Series(labels: name))
            return lastNumber
        }
        var all = labels.labels(names, [.stream, .metadata, .parsed])
        if let hidden { all[names.text(hidden)] = nil }
        series.append(Series(labels: grouping.labels(all)))
        return lastNumber
    }

    /// Hands over the series, with their memory, and begins again.
    mutating func drain() throws(QueryError) -> RangePartial.Batch {
        try countTally()
        defer {
            (series, numbers, lastNumber, keyed.firstSeries) = ([], NumberedTexts(), -1, 0)
            (reserved, keyMemory, samples, samplesReserved) = (0, 0, 0, 0)
            known.removeAll()
        }
        context.release(keyMemory)
        return RangePartial.Batch(series: series, reserved: reserved - keyMemory)
    }

    private static func pipelineError(_ error: String, _ labels: Labels) -> QueryError {
        QueryError(
            .badRequest,
            "pipeline error: '\(error)' for series: '\(labels)'.\nUse a label filter to intentionally skip this error. (e.g | __error__!=\"\(error)\").\n"
                + "To skip all potential errors you can match empty errors.(e.g __error__=\"\")\n"
                + "The label filter can also be specified after unwrap. (e.g | unwrap latency | __error__=\"\" )\n")
    }
}
