import LogModel
import LogQL

/// The groups that a ``StatsScan`` has gathered.
package struct StatsGroups: Sendable {
    /// Steps that start at `origin`; the first and the last may reach beyond the time that is read.
    package typealias Steps = (origin: Timestamp, length: Int64)

    private var table: GroupTable
    /// By field.
    private var states: [any StatsStates]

    /// - Parameter exactSamplesMax: the rows beyond which percentiles are approximated.
    package init(
        _ scan: StatsScan, of log: LogQuery, in time: TimeRange, steps: Steps?,
        exactSamplesMax: Int,
        _ context: QueryContext
    ) async throws(QueryError) {
        let (grid, range) = Self.windows(of: time, steps)
        context.beginPipeline()
        var plan = try RangePlan(scan, of: log, range: range, passes: context.passes)
        plan.pipeline = try await context.resolved(plan.pipeline, in: time)
        plan.exactSamplesMax = exactSamplesMax
        let evaluator = RangeEvaluator(plan: plan, grid: grid, context: context)
        if time.isEmpty {
            table = evaluator.table
        } else if let cached = try await evaluator.cachedPanes(within: steps == nil ? nil : time) {
            table = cached
            try context.reserve(cached.byteCount)
        } else {
            var all = RangePartial(evaluator.table)
            try await evaluator.gather(time, into: &all)
            table = all.groups
        }
        states = table.columns.map(Self.statsStates)
    }

    /// The windows of the engine are closed at their end, and those of `stats` at their start.
    static func windows(of time: TimeRange, _ steps: Steps?) -> (grid: StepGrid, range: Int64) {
        guard let (origin, length) = steps else {
            return (StepGrid(at: time.end - 1), max(1, time.end - time.start))
        }
        let count = max(1, (time.end - origin).ceilDivided(by: length))
        return (StepGrid(start: origin + length - 1, step: length, count: Int(count)), length)
    }

    package var count: Int { table.count }

    /// The value of a label; empty if the group lacks it.
    package func label(_ name: [UInt8], of group: Int) -> ArraySlice<UInt8> {
        let keys = table.encodedLabels
        let start = keys.range(group).lowerBound
        let range = keys.withBytes(group) { $0.rangeOfValue(ofLabel: name)?.value } ?? 0..<0
        return keys.bytes[start + range.lowerBound..<start + range.upperBound]
    }

    /// Whether a field was an array in some line, so that the scan has missed its values.
    package func hasArray(_ field: String) -> Bool {
        let mark = StatsScan.arrayMark(of: field)
        return table.encodedLabels.bytes.withUnsafeBytes { Bytes.find(mark, in: $0) != nil }
            && (0..<count).contains { !label(mark, of: $0).isEmpty }
    }

    /// Adds the groups that it lacks, without lines, and returns its own number for each of the other's.
    package mutating func join(_ other: StatsGroups) -> [Int] {
        table.numbers(of: other.table.encodedLabels)
    }

    /// Adds the group without labels.
    package mutating func addTotal() {
        _ = table.number(of: UnsafeRawBufferPointer(start: nil, count: 0))
    }

    /// Counts the lines by the kinds of their buckets.
    package func tally(of buckets: StatsClause.Buckets) -> ValueTally {
        let name = Array(buckets.field.utf8)
        var all = ValueTally()
        for group in 0..<count {
            let lower = label(name, of: group).withUnsafeBytes { BucketLabel.lowerBound(in: $0) }
            all.add(lower ?? MeasuredValue(.absent), lines: tally(of: group).lines)
        }
        return all
    }

    /// Joins the buckets that are the same in a unit, such as those of `2000` and `2kB`.
    package mutating func normalize(_ buckets: StatsClause.Buckets, to unit: StatsUnit) {
        table.relabel(BucketLabel(buckets).normalized(table.encodedLabels, to: unit))
        states = table.columns.map(Self.statsStates)
    }

    /// - Parameter field: an index of ``StatsScan/fields``. Each has all lines.
    package func tally(of group: Int, field: Int = 0) -> ValueTally {
        states[field].tally(of: group)
    }

    /// The value over the whole time, in seconds for durations.
    package func value(
        of aggregate: StatsAggregate, field: Int, unit: StatsUnit, in group: Int,
        _ context: QueryContext
    ) -> Double? {
        states[field].value(of: aggregate, unit: unit, in: group, context)
    }

    /// The same for each step that has lines, by its number.
    ///
    /// - Parameter step: returns the step to which one of the scan belongs.
    package func steps(
        of aggregate: StatsAggregate, field: Int, unit: StatsUnit, in group: Int,
        step: (Int) -> Int, _ context: QueryContext
    ) -> [Int: Double?] {
        states[field].steps(of: aggregate, unit: unit, in: group, step: step, context)
    }
}

extension QueryPlan {
    /// Estimates a log query by a scan of `stats` over it, which may have most of its time cached.
    package mutating func add(
        _ scan: StatsScan, of log: LogQuery, in time: TimeRange, steps: StatsGroups.Steps?
    ) throws(QueryError) {
        let (grid, range) = StatsGroups.windows(of: time, steps)
        let plan = try RangePlan(scan, of: log, range: range, passes: passes)
        statsScans.append((plan, grid, time))
    }
}

/// Hides the type of a ``StatsState``, as ``GroupStates`` does.
protocol StatsStates: Sendable {
    func tally(of group: Int) -> ValueTally
    func value(
        of aggregate: StatsAggregate, unit: StatsUnit, in group: Int, _ context: QueryContext
    ) -> Double?
    func steps(
        of aggregate: StatsAggregate, unit: StatsUnit, in group: Int, step: (Int) -> Int,
        _ context: QueryContext
    ) -> [Int: Double?]
}

extension RowCountStates: StatsStates {}
struct FieldSumStates: SpecializedStates, StatsStates {
    var panes: PaneStates<FieldState<SumAndExtremes>>
}
struct FieldSampleStates: SpecializedStates, StatsStates {
    var panes: PaneStates<FieldState<Distribution>>
}
struct FieldSketchStates: SpecializedStates, StatsStates {
    var panes: PaneStates<FieldState<DistinctSketch>>
}

extension SpecializedStates where State: StatsState {
    func tally(of group: Int) -> ValueTally {
        var total = ValueTally()
        panes.forEachState(of: group) { total.merge($1.tally) }
        return total
    }

    func value(
        of aggregate: StatsAggregate, unit: StatsUnit, in group: Int, _ context: QueryContext
    ) -> Double? {
        var total = State()
        panes.forEachState(of: group) { total.merge($1) }
        return total.value(of: aggregate, unit: unit, context)
    }

    func steps(
        of aggregate: StatsAggregate, unit: StatsUnit, in group: Int, step: (Int) -> Int,
        _ context: QueryContext
    ) -> [Int: Double?] {
        var found: [Pane<State>] = []
        panes.collect(group, into: &found)
        return Dictionary(grouping: found) { step($0.number) }.mapValues { parts in
            let total = parts.dropFirst().reduce(into: parts[0].state) { $0.merge($1.state) }
            return total.value(of: aggregate, unit: unit, context)
        }
    }
}

extension StatsState {
    fileprivate func value(
        of aggregate: StatsAggregate, unit: StatsUnit, _ context: QueryContext
    ) -> Double? {
        if case .count = aggregate.function {
            return Double(aggregate.field == nil ? tally.lines : tally.values)
        }
        // The percentiles of outcomes are documented as approximate at any number of lines.
        let warned = aggregate.field == OutcomeLabel.seconds ? nil : context
        guard let value = value(of: aggregate.function, unit: unit, warned), value.isFinite else {
            return nil
        }
        return unit == .seconds ? value / 1e9 : value
    }
}

extension StatsGroups {
    private static func statsStates(_ states: any GroupStates) -> any StatsStates {
        // A cast to the protocol would search all conformances of the program, which takes milliseconds.
        switch states {
        case let counts as RowCountStates: counts
        case let sums as FieldSumStates: sums
        case let samples as FieldSampleStates: samples
        case let sketches as FieldSketchStates: sketches
        default: preconditionFailure("the groups are not those of stats")
        }
    }
}
