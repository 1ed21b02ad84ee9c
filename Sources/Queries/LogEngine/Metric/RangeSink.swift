import LogModel
import LogQL
import LogScan

/// Takes the rows of a range aggregation: finds their groups and panes, and adds them to the states in batches.
struct RangeSink: RowSink {
    /// What a row adds.
    enum Measure {
        /// One, and the bytes of its line, to its pane.
        case counts
        /// A sample, for aggregations of values.
        case samples(UnwrapStage)
        /// The ``ValueHash`` of a field, to the sketch of its pane.
        case distinct(RowField)
        /// The ``MeasuredValue/sample`` of each field, even if the row lacks it.
        case fields(FieldSamples)
    }

    /// Reserved ahead, so that not every row asks the budget.
    private static let spareBytes = 2 << 10
    /// Fewer are not worth gathering by kind.
    private static let rowsPerStepMin = 8

    private let measure: Measure
    private let evaluator: RangeEvaluator
    private let panes: PaneGrid
    private let offset: Int64
    private let rejectsErrors: Bool
    private var key: SeriesKey
    private let bucket: BucketLabel?
    /// The labels of the groups that are about to be looked up together.
    private var keys = ByteTexts()
    private let context: QueryContext
    private(set) var groups: GroupTable
    /// One for each column of the groups. They fill up together.
    private let buffers: [SampleBuffer]
    /// The first of them.
    private let pending: SampleBuffer
    private var tally = KindTally()
    private let known: KnownSamples
    private let countsBytes: Bool
    private(set) var passed = 0
    private var passedBeforeDrain = 0
    /// The ``ScanUnit/arrival`` of the current block.
    var arrival = 0
    /// While the rows are ``CountedRows/kinds``: the group of each, if it passes.
    private var countedGroups: [Int?]?
    private var isNewBlock = true
    private var sinceCheck = 0
    private var seriesLimit: SeriesLimit?
    private let exact: ExactSamples?
    /// Once the samples of a quantile are too many, they are compacted when the groups take so much memory.
    private var compactionBytes: Int
    /// The memory that is held for the groups.
    private var reserved = 0

    init(_ evaluator: RangeEvaluator, exact: ExactSamples?, names: inout RowNames) throws(QueryError) {
        let plan = evaluator.plan
        let hidden: Int32?
        if let unwrap = plan.aggregation.unwrap, plan.quantity == nil {
            let stage = try UnwrapStage(unwrap, names: &names)
            measure = .samples(stage)
            hidden = plan.showsUnwrapped ? nil : stage.name
        } else if let stats = plan.stats, !stats.fields.isEmpty {
            measure = .fields(FieldSamples(stats, stored: plan.pipeline.scanHints.labelColumns, names: &names))
            hidden = plan.quantity == nil || plan.showsUnwrapped ? nil : names.number(stats.fields[0].name)
        } else if let label = plan.aggregation.countedLabel {
            let field = RowField(label, names: &names)
            measure = .distinct(field)
            hidden = field.name
        } else {
            measure = .counts
            hidden = nil
        }
        self.evaluator = evaluator
        self.exact = exact
        compactionBytes = (exact?.share ?? 0) * QuantileSamples.sampleBytes
        rejectsErrors = plan.rejectsErrors
        panes = evaluator.panes
        offset = plan.aggregation.offset
        context = evaluator.context
        key = SeriesKey(plan.grouping, hiding: hidden, names: &names)
        if let stats = plan.stats, plan.quantity == nil, !plan.aggregation.log.stages.contains(where: \.isElements) {
            let read = Set(stats.groups + stats.fields.map(\.name)).sorted(by: Labels.bytesLess)
            key.arrayMarks = read.map { (names.number($0), StatsScan.arrayMark(of: $0)) }
        }
        bucket = plan.stats?.buckets.map(BucketLabel.init)
        groups = evaluator.table
        buffers = evaluator.table.columns.map { _ in SampleBuffer() }
        pending = buffers[0]
        known = KnownSamples(names: plan.usedLabels)
        countsBytes = plan.aggregation.countsBytes
        seriesLimit = SeriesLimit(plan.resultGrouping, evaluator.context.limits)
    }

    /// Whether at least a third of its rows have found their group in the table.
    var groupsRepeat: Bool { 3 * groups.count <= 2 * (passed - passedBeforeDrain) }

    mutating func begin(_ batch: LogBatch) { isNewBlock = true }

    mutating func take(_ rows: RunRows, _ labels: inout RunLabels, of batch: LogBatch, names: inout RowNames) throws(QueryError) {
        if case .fields(let fields) = measure, fields.isFull {
            fields.removeAll()
            known.removeAll()
            isNewBlock = true
        }
        // Streams mostly differ in labels that the query does not read.
        if !known.begin(labels.stream) || isNewBlock { tally.begin(labels.kinds) }
        isNewBlock = false
        try tick(rows.count)
        if countedGroups != nil {
            let kind = labels.kinds[rows[0]]
            if !tally.knows(kind) { try learn(rows, &labels, batch, &names) }
            countedGroups?.append(tally.slots[kind].series)
            return
        }
        try add(rows, &labels, batch, &names)
        try checkSeriesLimit()
    }

    private mutating func add(_ rows: RunRows, _ labels: inout RunLabels, _ batch: LogBatch, _ names: inout RowNames) throws(QueryError) {
        guard case .counts = measure, batch.keyColumns.isEmpty else { return try addSingly(rows, &labels, batch, &names) }
        if labels.kinds.codes.isEmpty && !countsBytes {
            if !tally.knows(0) { try learn(rows[0..<1], &labels, batch, &names) }
            guard let series = tally.slots[0].series else { return }
            passed += rows.count
            return try count(rows, batch.timestamps, in: series)
        }
        let steps = batch.timestamps[rows[rows.count - 1]].saturatingSubtract(batch.timestamps[rows[0]]) / panes.steps.step
        if !panes.steps.isInstant && rows.count / Self.rowsPerStepMin <= steps { return try addSingly(rows, &labels, batch, &names) }
        // Rows of a pane come together, as times ascend.
        var place = 0
        while place < rows.count {
            let pane = panes.pane(at: batch.timestamps[rows[place]] &+ offset)
            let end = rows.place(behind: place, later: pane.sameTo.saturatingSubtract(offset), batch.timestamps)
            if pane.number != tally.pane {
                try countTally()
                tally.pane = pane.number
            }
            try gather(rows[place..<end], &labels, batch, &names)
            place = end
        }
    }

    private mutating func addSingly(_ rows: RunRows, _ labels: inout RunLabels, _ batch: LogBatch, _ names: inout RowNames)
        throws(QueryError)
    {
        let kinds = labels.kinds
        try learn(rows, &labels, batch, &names)
        let chunk = SampleBuffer.capacity / 2
        for start in stride(from: 0, to: rows.count, by: chunk) {
            if pending.count >= chunk { try flush() }
            let part = rows[start..<min(rows.count, start + chunk)]
            let keyed = batch.keyColumns.isEmpty ? [] : try groups(of: part, kinds, batch)
            for column in buffers.indices { addSamples(of: part, kinds, batch, groups: keyed, to: column) }
        }
    }

    /// - Parameter keyed: the group of each row that counts; empty: that of its kind.
    @inline(__always)
    private mutating func addSamples(
        of rows: RunRows, _ kinds: RowKinds, _ batch: LogBatch, groups keyed: [Int], to column: Int
    ) {
        var fieldValues: [Double] = []
        var storedMeasure: Int? = 0
        if case .fields(let fields) = measure {
            fieldValues = fields.values
            storedMeasure = fields.storedMeasures[column]
        }
        let stored = storedMeasure == nil ? [] : batch.lineValues
        let storedStart = (storedMeasure ?? 0) * batch.count
        let (slots, times) = (tally.slots, batch.timestamps)
        let (offset, countsBytes, arrival, pending) = (offset, countsBytes, arrival, buffers[column])
        var pane = panes.pane(at: times[rows[0]] &+ offset)
        var counted = 0
        // swift-format-ignore: ReplaceForEachWithForLoop
        rows.forEach { row in
            let slot = slots[kinds[row]]
            guard let series = slot.series else { return }
            let group = keyed.isEmpty ? series : keyed[counted]
            counted += 1
            let time = times[row] &+ offset
            if time > pane.sameTo { pane = panes.pane(at: time) }
            guard let number = pane.number else { return }
            var value = stored.isEmpty ? .nan : stored[storedStart + row]
            if value.isNaN { value = fieldValues.isEmpty ? slot.value : fieldValues[Int(slot.value) + column] }
            if countsBytes { value = Double(batch.storedLineLength(row)) }
            pending.append(Sample(group: Int32(group), pane: Int32(number), value: value, time: time, arrival: arrival))
        }
        if column == 0 { passed += counted }
    }

    /// Returns the group of each row that counts: that of its kind, with the row's own values from the key columns.
    private mutating func groups(of rows: RunRows, _ kinds: RowKinds, _ batch: LogBatch) throws(QueryError) -> [Int] {
        var counted: [(row: Int, set: Int)] = []
        counted.reserveCapacity(rows.count)
        let slots = tally.slots
        // swift-format-ignore: ReplaceForEachWithForLoop
        rows.forEach { row in if let series = slots[kinds[row]].series { counted.append((row, series)) } }
        batch.appendLabels(of: counted, in: groups.encodedLabels, to: &keys)
        return try resolveKeys()
    }

    private mutating func resolveKeys() throws(QueryError) -> [Int] {
        let numbers = groups.numbers(of: bucket?.applied(to: keys) ?? keys)
        keys.removeAll()
        try reserve()
        return numbers
    }

    /// Counts rows of one series, which are many, and few in each pane.
    private mutating func count(_ rows: RunRows, _ times: [Timestamp], in number: Int) throws(QueryError) {
        var pane = panes.pane(at: times[rows[0]] &+ offset)
        var held = 0
        try rows.forEach { (row) throws(QueryError) in
            let time = times[row] &+ offset
            if time > pane.sameTo {
                try add(0, rows: exchange(&held, with: 0), to: number, pane.number)
                pane = panes.pane(at: time)
            }
            held += 1
        }
        try add(0, rows: held, to: number, pane.number)
    }

    /// Tallies rows that are in the same pane.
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
            try add(Double(tally.totals[number].bytes), rows: Int(tally.totals[number].rows), to: number, tally.pane)
        }
        tally.clear()
    }

    /// Finds the sample of each kind of these rows that the tally does not know yet.
    private mutating func learn(_ rows: RunRows, _ run: inout RunLabels, _ batch: LogBatch, _ names: inout RowNames) throws(QueryError) {
        var tally = exchange(&self.tally, with: KindTally())
        defer { self.tally = tally }
        try known.learn(
            rows, &run, of: batch, &names, into: &tally,
            make: { (labels, names) throws(QueryError) in
                guard var value = try value(&labels, &names) else { return nil }
                if case .fields(let fields) = measure { value = Double(fields.keep(labels)) }
                key.write(labels, &names)
                keys.append(key.encoded)
                return (keys.count - 1, value)
            },
            resolve: { () throws(QueryError) in try resolveKeys() })
    }

    /// Nil: such rows do not count.
    private func value(_ labels: inout RowLabels, _ names: inout RowNames) throws(QueryError) -> Double? {
        var value = 0.0
        if case .samples(let unwrap) = measure {
            guard let unwrapped = unwrap.value(&labels) else { return nil }
            value = unwrapped
        } else if case .distinct(let field) = measure {
            guard let hash = field.withValue(in: labels, { $0.isEmpty ? nil : ValueHash.of($0) }) else { return nil }
            value = Double(hash)
        }
        if rejectsErrors, let error = labels.error { throw Self.pipelineError(error, labels.labels(names, [.stream, .metadata, .parsed])) }
        return value
    }

    mutating func take(_ row: Int, time: Timestamp, line: RowLine, labels: inout RowLabels, names: inout RowNames) throws(QueryError) {
        guard labels.elementRows.names.isEmpty else { return try takeElements(row, time, line, &labels, &names) }
        guard let value = try value(&labels, &names) else { return }
        try tick(1)
        passed += 1
        let shifted = time &+ offset
        let group = try number(labels, &names)
        let pane = panes.pane(at: shifted).number
        if case .fields(let fields) = measure, let pane {
            if pending.count == SampleBuffer.capacity { try flush() }
            for (column, buffer) in buffers.enumerated() {
                buffer.append(Sample(group: Int32(group), pane: Int32(pane), value: fields.sample(of: column, in: labels)))
            }
        } else {
            try add(countsBytes ? Double(line.count) : value, to: group, pane, time: shifted)
        }
        try checkSeriesLimit()
    }

    /// A line counts once in each of its groups, unless the elements themselves are measured.
    @inline(never)
    private mutating func takeElements(_ row: Int, _ time: Timestamp, _ line: RowLine, _ labels: inout RowLabels, _ names: inout RowNames)
        throws(QueryError)
    {
        let rows = exchange(&labels.elementRows, with: ElementRows())
        let areMeasured = evaluator.plan.pipeline.demand.measured.contains { rows.names.contains(names.number($0.label)) }
        var seen = Set<[UInt8]>()
        try tick(rows.values.count)
        for values in rows.values {
            labels.choose(values, of: rows.names)
            key.write(labels, &names)
            guard areMeasured || seen.insert(key.encoded).inserted else { continue }
            try take(row, time: time, line: line, labels: &labels, names: &names)
        }
    }

    /// Takes rows that storage has counted. The stages run on one row of each kind.
    mutating func take(_ counted: CountedRows, streams: StreamList, through pipeline: inout RowPipeline) throws(QueryError) {
        let groups = try groups(ofKinds: counted.kinds, streams, &pipeline)
        for total in counted.totals {
            guard let group = groups[total.kind] else { continue }
            passed += total.rows
            try add(countsBytes ? Double(total.bytes) : 0, rows: total.rows, to: group, total.pane)
        }
        try checkSeriesLimit()
    }

    /// Takes the cells of a summary. The stages run on the row of each series.
    mutating func take(
        _ summary: OutcomeSummary, as rows: LogBatch, streams: StreamList,
        through pipeline: inout RowPipeline
    ) throws(QueryError) {
        let groups = try groups(ofKinds: rows, streams, &pipeline)
        // Rows without a duration are counted, but are no samples.
        let untimedValue: Double? =
            switch measure {
            case .fields: MeasuredValue(.absent).sample
            case .counts: 0
            case .samples, .distinct: nil
            }
        var bins: [(bucket: Int, rows: Int)] = []
        for case (let series, let group?) in zip(summary.series, groups) {
            try tick(series.cells.count)
            for cell in summary.cells[series.cells] {
                let pane = panes.pane(at: cell.slot.time.start, offset: offset).number
                var untimed = Int(cell.rows)
                bins.removeAll(keepingCapacity: true)
                DurationHistogram.forEachBin(of: cell.durations, in: summary.bins) {
                    bins.append(($0, $1))
                }
                for (bucket, rows) in bins {
                    try add(DurationHistogram.seconds(of: bucket), rows: rows, to: group, pane)
                    untimed -= rows
                }
                passed += Int(cell.rows) - (untimedValue == nil ? untimed : 0)
                if let untimedValue, untimed > 0 {
                    try add(untimedValue, rows: untimed, to: group, pane)
                }
            }
        }
        try checkSeriesLimit()
    }

    /// Returns the group of each run, which has one row; nil if it does not pass.
    private mutating func groups(
        ofKinds kinds: LogBatch, _ streams: StreamList, _ pipeline: inout RowPipeline
    ) throws(QueryError) -> [Int?] {
        countedGroups = []
        try pipeline.run(kinds, streams: streams, into: &self)
        return countedGroups.take() ?? []
    }

    @inline(__always)
    private mutating func add(_ value: Double, rows: Int = 1, to group: Int, _ pane: Int?, time: Timestamp = 0) throws(QueryError) {
        guard let pane else { return }
        if pending.count == SampleBuffer.capacity { try flush() }
        pending.append(Sample(group: Int32(group), pane: Int32(pane), value: value, rows: rows, time: time, arrival: arrival))
    }

    @inline(never)
    private mutating func flush() throws(QueryError) {
        for (column, buffer) in buffers.enumerated() { groups.add(buffer.samples, to: column) }
        if exact?.areTooMany(with: pending.count, groups: groups.count) == true && groups.byteCount > compactionBytes {
            try groups.compact(context)
            // Where compacting gains little the next time comes later, and the memory of the query is the bound.
            compactionBytes = max(compactionBytes, 2 * groups.byteCount)
            try context.reserve(groups, held: &reserved)
        }
        for buffer in buffers { buffer.removeAll() }
        try reserve()
    }

    @inline(__always)
    private mutating func checkSeriesLimit() throws(QueryError) {
        guard seriesLimit?.isDue(groups: groups.count) == true else { return }
        try countTally()
        try flush()
        try seriesLimit?.check(groups)
    }

    private mutating func reserve() throws(QueryError) {
        let missing = groups.byteCount - reserved
        if missing <= 0 { return }
        try evaluator.checkMemoryCeiling(adding: missing)
        try context.reserve(groups, held: &reserved, spare: Self.spareBytes)
    }

    private mutating func tick(_ rows: Int) throws(QueryError) {
        sinceCheck += rows
        if sinceCheck > 8192 {
            sinceCheck = 0
            try context.check()
        }
    }

    private mutating func number(_ labels: borrowing RowLabels, _ names: inout RowNames) throws(QueryError) -> Int {
        key.write(labels, &names)
        if bucket != nil {
            keys.append(key.encoded)
            return try resolveKeys()[0]
        }
        let count = groups.count
        let number = key.encoded.withUnsafeBytes { groups.number(of: $0) }
        if number == count { try reserve() }
        return number
    }

    /// Hands over the groups, releases their memory, and begins again. Call it only between blocks.
    mutating func drain() throws(QueryError) -> GroupTable {
        try countTally()
        try flush()
        context.release(exchange(&reserved, with: 0))
        seriesLimit?.restart()
        known.removeAll()
        passedBeforeDrain = passed
        return groups.removeAll()
    }

    private static func pipelineError(_ error: String, _ labels: Labels) -> QueryError {
        QueryError(
            .badRequest,
            "pipeline error: '\(error)' for series: '\(labels)'.\nUse a label filter to intentionally skip this error. (e.g | __error__!=\"\(error)\").\n"
                + "To skip all potential errors you can match empty errors.(e.g __error__=\"\")\n"
                + "The label filter can also be specified after unwrap. (e.g | unwrap latency | __error__=\"\" )\n")
    }
}
