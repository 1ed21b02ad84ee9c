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
        /// The ``ValueHash`` of a field, to the sketch of each window it lies in.
        case distinct(RowField)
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
        var sketches = PaneSketches()

        @inline(__always)
        mutating func append(_ value: Double, at time: Timestamp) {
            times.append(time)
            values.append(value)
            if !weights.isEmpty { weights.append(1) }
        }
    }

    /// A sample in its arrays, and what sorting them takes.
    static let sampleBytes = 40
    private static let samplesPerCheck = 64
    /// Reserved ahead, so that not every row asks the budget.
    private static let spareBytes = 2 << 10
    /// Fewer are not worth gathering by kind.
    private static let rowsPerStepMin = 8

    private let measure: Measure
    private let grid: StepGrid
    private let range: Int64
    private let offset: Int64
    private let rejectsErrors: Bool
    private var key: SeriesKey
    private let context: QueryContext
    private(set) var groups: GroupTable
    private var tally = KindTally()
    private let known: KnownSamples
    private let countsBytes: Bool
    /// In which all samples are in the same windows.
    private var pane: ClosedRange<Timestamp>?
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
    private var samplesMax: Int
    /// The memory that is held for the groups.
    private var reserved = 0

    init(
        _ plan: RangePlan, grid: StepGrid, split: InstantSplit?, panes: SamplePanes?, exact: ExactSamples?, names: inout RowNames,
        context: QueryContext
    ) throws(QueryError) {
        let aggregation = plan.aggregation
        if let unwrap = aggregation.unwrap {
            measure = .samples(try UnwrapStage(unwrap, names: &names))
        } else if let label = aggregation.countedLabel {
            measure = .distinct(RowField(label, names: &names))
        } else {
            measure = .counts(bytes: aggregation.operation.function.countsBytes)
        }
        (self.panes, self.exact, joinsSamples) = (panes, exact, panes?.isExact == true && plan.combinesSamples)
        samplesMax = exact?.share ?? SamplePanes.samplesMax
        rejectsErrors = plan.rejectsErrors
        let hidden: Int32?
        switch measure {
        case .counts: (self.split, hidden) = (split, nil)
        case .samples(let unwrap): (self.split, hidden) = (nil, plan.showsUnwrapped ? nil : unwrap.name)
        case .distinct(let field): (self.split, hidden) = (nil, field.name)
        }
        self.grid = grid
        (range, offset) = (aggregation.range, aggregation.offset)
        self.context = context
        key = SeriesKey(plan.grouping, hiding: hidden, names: &names)
        groups = GroupTable(pointCount: grid.count)
        known = KnownSamples(names: plan.pipeline.usedLabels)
        if case .counts(bytes: true) = measure { countsBytes = true } else { countsBytes = false }
    }

    mutating func begin(_ batch: LogBatch) { (touchedCut, isNewBlock) = (false, true) }

    mutating func take(_ rows: RunRows, _ labels: inout RunLabels, of batch: LogBatch, names: inout RowNames) throws(QueryError) {
        // Streams mostly differ in labels that the query does not read.
        if !known.begin(labels.stream) || isNewBlock { tally.begin(labels.kinds) }
        isNewBlock = false
        try tick(rows.count)
        if case .distinct = measure { return try addHashes(rows, &labels, batch, &names) }
        guard case .counts = measure else {
            let kinds = labels.kinds
            try learn(rows, &labels, batch, &names)
            return try rows.forEach { (row) throws(QueryError) in
                let slot = tally.slots[kinds[row]]
                guard let series = slot.series else { return }
                let own = batch.lineValues.isEmpty ? .nan : batch.lineValues[row]
                try add(own.isNaN ? slot.value : own, at: batch.timestamps[row], to: series)
            }
        }
        if let split, split.cuts(rows, batch.timestamps, offset: offset) { touchedCut = true }
        if labels.kinds.codes.isEmpty && !countsBytes {
            if !tally.knows(0) { try learn(rows[0..<1], &labels, batch, &names) }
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

    private mutating func addHashes(_ rows: RunRows, _ labels: inout RunLabels, _ batch: LogBatch, _ names: inout RowNames)
        throws(QueryError)
    {
        let kinds = labels.kinds
        try learn(rows, &labels, batch, &names)
        var window = grid.windows(holding: batch.timestamps[rows[0]] &+ offset, range: range)
        let (slots, times, values, offset) = (tally.slots, batch.timestamps, batch.lineValues, offset)
        // Consecutive rows of one series and pane go to their sketch together.
        let hashes = UnsafeMutableBufferPointer<UInt32>.allocate(capacity: rows.count)
        defer { hashes.deallocate() }
        var count = 0
        var current = 0
        try rows.forEach { (row) throws(QueryError) in
            let (slot, time) = (slots[kinds[row]], times[row] &+ offset)
            guard let series = slot.series else { return }
            if series != current || time > window.sameTo {
                try add(hashes: hashes[..<count], at: window.points, to: current)
                count = 0
                current = series
                if time > window.sameTo { window = grid.windows(holding: time, range: range) }
            }
            let own = values.isEmpty ? .nan : values[row]
            hashes[count] = UInt32(own.isNaN ? slot.value : own)
            count += 1
        }
        try add(hashes: hashes[..<count], at: window.points, to: current)
    }

    private mutating func add(hashes: some Collection<UInt32>, at points: Range<Int>, to number: Int) throws(QueryError) {
        passed += hashes.count
        if points.isEmpty || hashes.isEmpty { return }
        groups.add(hashes: hashes, at: points, to: number)
        if groups.byteCount > reserved { try reserve() }
    }

    private mutating func countSingly(_ rows: RunRows, _ labels: inout RunLabels, _ batch: LogBatch, _ names: inout RowNames)
        throws(QueryError)
    {
        let kinds = labels.kinds
        try learn(rows, &labels, batch, &names)
        var window = grid.windows(holding: batch.timestamps[rows[0]] &+ offset, range: range)
        for place in 0..<rows.count {
            let row = rows[place]
            let (kind, time) = (kinds[row], batch.timestamps[row] &+ offset)
            guard let series = tally.slots[kind].series else { continue }
            if time > window.sameTo { window = grid.windows(holding: time, range: range) }
            passed += 1
            try count(series, window.points, 1, countsBytes ? Int64(batch.storedLineLength(row)) : 0)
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
        let first = tally.add(rows, kinds, of: batch, countsBytes: countsBytes, series: groups.count)
        passed += first.passed
        guard first.done < rows.count else { return }
        let rest = rows[first.done..<rows.count]
        try learn(rest, &labels, batch, &names)
        passed += tally.add(rest, kinds, of: batch, countsBytes: countsBytes, series: groups.count).passed
    }

    private mutating func countTally() throws(QueryError) {
        for at in tally.touched.indices {
            let number = tally.touched[at]
            try count(number, tally.points, tally.totals[number].rows, tally.totals[number].bytes)
        }
        tally.clear()
    }

    /// Finds the sample of each kind of these rows that the tally does not know yet.
    private mutating func learn(_ rows: RunRows, _ run: inout RunLabels, _ batch: LogBatch, _ names: inout RowNames) throws(QueryError) {
        var tally = exchange(&self.tally, with: KindTally())
        defer { self.tally = tally }
        try known.learn(rows, &run, of: batch, &names, into: &tally) { (labels, names) throws(QueryError) in try sample(&labels, &names) }
    }

    /// Nil: such rows do not count.
    private mutating func sample(_ labels: inout RowLabels, _ names: inout RowNames) throws(QueryError) -> (series: Int, value: Double)? {
        var value = 0.0
        if case .samples(let unwrap) = measure {
            guard let unwrapped = unwrap.value(&labels) else { return nil }
            value = unwrapped
        } else if case .distinct(let field) = measure {
            guard let hash = field.withValue(in: labels, { $0.isEmpty ? nil : ValueHash.of($0) }) else { return nil }
            value = Double(hash)
        }
        if rejectsErrors, let error = labels.error { throw Self.pipelineError(error, labels.labels(names, [.stream, .metadata, .parsed])) }
        return (try number(labels, &names), value)
    }

    mutating func take(_ row: Int, time: Timestamp, line: RowLine, labels: inout RowLabels, names: inout RowNames) throws(QueryError) {
        guard let sample = try sample(&labels, &names) else { return }
        try tick(1)
        if case .distinct = measure {
            let points = grid.windows(holding: time &+ offset, range: range).points
            return try add(hashes: CollectionOfOne(UInt32(sample.value)), at: points, to: sample.series)
        }
        guard case .counts = measure else { return try add(sample.value, at: time, to: sample.series) }
        passed += 1
        let shifted = time &+ offset
        if let split, split.isCut(shifted) { touchedCut = true }
        try count(sample.series, grid.windows(holding: shifted, range: range).points, 1, countsBytes ? Int64(line.count) : 0)
    }

    /// Of each stream the number of its series, as long as rows have no labels but its own.
    mutating func groupNumbers(of streams: StreamList, names: inout RowNames) throws(QueryError) -> [Int] {
        var numbers: [Int] = []
        numbers.reserveCapacity(streams.count)
        var labels = RowLabels()
        for stream in streams {
            try tick(1)
            labels.reset(RowLabels.base(stream: stream, metadata: [], names: &names))
            numbers.append(try number(labels, &names))
        }
        return numbers
    }

    /// Takes rows that storage has counted for these groups.
    mutating func take(_ counts: KnownCounts, _ minutes: GridMinutes) throws(QueryError) {
        // Groups behind the last one that was counted are read.
        for number in 0..<counts.rows.count / max(1, minutes.points.count) {
            let start = number * minutes.points.count
            for (place, points) in minutes.points.enumerated() where counts.rows[start + place] > 0 {
                passed += counts.rows[start + place]
                try count(number, points, Int64(counts.rows[start + place]), countsBytes ? Int64(counts.bytes[start + place]) : 0)
            }
        }
    }

    @inline(__always)
    private mutating func add(_ value: Double, at time: Timestamp, to number: Int) throws(QueryError) {
        passed += 1
        let time = time &+ offset
        if joinsSamples && join(value, at: time, in: number) { return }
        groups.add(sample: value, at: time, to: number)
        samples += 1
        if samples % Self.samplesPerCheck == 0 { try condenseIfTooMany() }
        if groups.byteCount > reserved { try reserve() }
    }

    /// False: it is the first of its pane.
    private mutating func join(_ value: Double, at time: Timestamp, in number: Int) -> Bool {
        if pane?.contains(time) != true {
            let same = grid.windows(holding: time, range: range)
            pane = min(time, same.sameFrom)...max(time, same.sameTo)
        }
        guard let panes, let pane else { return false }
        return groups.join(value, in: pane, to: number, by: panes)
    }

    /// Where condensing gains little the next time comes later, and the memory of the query is the bound.
    @inline(never)
    private mutating func condenseIfTooMany() throws(QueryError) {
        let mayCondense = exact?.areTooMany(with: Self.samplesPerCheck, groups: groups.count) ?? true
        guard mayCondense, samples > samplesMax, let panes else { return }
        let left = try groups.condense(panes, context)
        // Groups that are not expanded keep their samples, and each later condensing visits them again.
        samplesMax = max(samplesMax, 2 * (left + groups.count))
        samples = left - left % Self.samplesPerCheck
        try reserve()
    }

    @inline(never)
    private mutating func reserve() throws(QueryError) { try context.reserve(groups, held: &reserved, spare: Self.spareBytes) }

    private mutating func tick(_ rows: Int) throws(QueryError) {
        sinceCheck += rows
        if sinceCheck > 8192 {
            sinceCheck = 0
            try context.check()
        }
    }

    private mutating func count(_ number: Int, _ points: Range<Int>, _ rows: Int64, _ bytes: Int64) throws(QueryError) {
        if points.isEmpty { return }
        groups.add(rows: rows, bytes: bytes, at: points, to: number)
        if groups.byteCount > reserved { try reserve() }
    }

    private mutating func number(_ labels: borrowing RowLabels, _ names: inout RowNames) throws(QueryError) -> Int {
        key.write(labels, &names)
        let number = key.encoded.withUnsafeBytes { groups.number(of: $0) }
        if groups.byteCount > reserved { try reserve() }
        return number
    }

    /// Hands over the groups, releases their memory, and begins again. Call it only between blocks.
    mutating func drain() throws(QueryError) -> GroupTable {
        try countTally()
        context.release(exchange(&reserved, with: 0))
        samples = 0
        known.removeAll()
        return exchange(&groups, with: GroupTable(pointCount: grid.count))
    }

    private static func pipelineError(_ error: String, _ labels: Labels) -> QueryError {
        QueryError(
            .badRequest,
            "pipeline error: '\(error)' for series: '\(labels)'.\nUse a label filter to intentionally skip this error. (e.g | __error__!=\"\(error)\").\n"
                + "To skip all potential errors you can match empty errors.(e.g __error__=\"\")\n"
                + "The label filter can also be specified after unwrap. (e.g | unwrap latency | __error__=\"\" )\n")
    }
}
