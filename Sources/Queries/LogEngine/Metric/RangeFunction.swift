import LogQL

/// How a range aggregation is computed: its ``Accumulator``, and the result of a window's state.
struct RangeFunction: Sendable {
    /// When the states are compacted.
    enum Compaction {
        case never
        /// Once the query has more than its ``ExactSamples``. The result depends on it, so LogQL does not cache the states.
        case beyondExactSamples
        /// Once all rows of a span of time have been read, so the aggregation is not distributed.
        case inTimeOrder
    }

    let makeStates: @Sendable (PaneGrid) -> any GroupStates
    /// The aggregation over series of this function that equals this function over all their rows: a sum of sums is the sum.
    let whole: VectorAggregation.Operation?
    let compaction: Compaction

    fileprivate init<States: SpecializedStates>(
        _: States.Type, whole: VectorAggregation.Operation? = nil, compaction: Compaction = .never,
        slide: PaneStates<States.State>.Slide? = nil, result: @escaping PaneStates<States.State>.Result
    ) {
        makeStates = { States(panes: PaneStates($0, result: result, slide: slide)) }
        self.whole = whole
        self.compaction = compaction
    }
}

extension RangeAggregation {
    var countsBytes: Bool { operation == .bytesRate || operation == .bytesOverTime }
    var isAbsence: Bool { operation == .absentOverTime }
    /// Whether it only counts rows or their bytes.
    var countsRows: Bool { unwrap == nil && countedLabel == nil }

    var function: RangeFunction {
        switch operation {
        case .rate where unwrap == nil: return RangeFunction(RowCountStates.self, whole: .sum) { Double($0.rows) / $1.seconds }
        case .rate, .bytesRate: return RangeFunction(ValueSumStates.self, whole: .sum) { $0.sum / $1.seconds }
        case .countOverTime, .newErrors: return RangeFunction(RowCountStates.self, whole: .sum) { state, _ in Double(state.rows) }
        case .absentOverTime: return RangeFunction(RowCountStates.self) { _, _ in 1 }
        case .sumOverTime, .bytesOverTime: return RangeFunction(ValueSumStates.self, whole: .sum) { state, _ in state.sum }
        case .avgOverTime: return RangeFunction(ValueSumStates.self) { state, _ in state.sum / Double(state.count) }
        case .minOverTime: return RangeFunction(ExtremesStates.self, whole: .min) { state, _ in state.least }
        case .maxOverTime: return RangeFunction(ExtremesStates.self, whole: .max) { state, _ in state.greatest }
        case .stddevOverTime: return RangeFunction(MomentsStates.self) { state, _ in state.variance.squareRoot() }
        case .stdvarOverTime: return RangeFunction(MomentsStates.self) { state, _ in state.variance }
        case .firstOverTime: return RangeFunction(EndpointsStates.self) { state, _ in state.first.value }
        case .lastOverTime: return RangeFunction(EndpointsStates.self) { state, _ in state.last.value }
        case .rateCounter: return RangeFunction(CounterIncreaseStates.self, compaction: .inTimeOrder) { $0.rate(in: $1) }
        case .approxCountDistinct:
            return RangeFunction(DistinctSketchStates.self, slide: DistinctSketch.slide, result: { state, _ in state.estimate })
        case .quantileOverTime:
            let rank = parameter ?? 0
            return RangeFunction(
                QuantileSamplesStates.self, compaction: .beyondExactSamples,
                slide: { (panes, grid, context, series) throws(QueryError) in
                    try QuantileSamples.slide(panes, rank: rank, grid, context, into: &series)
                }, result: { state, _ in state.quantile(rank, of: state.values.indices) })
        }
    }
}

extension StatsScan.Field {
    /// ``StatsGroups`` reads the states themselves; as a series, they are their lines.
    var function: RangeFunction {
        switch detail {
        case .sums: RangeFunction(FieldSumStates.self) { state, _ in Double(state.tally.lines) }
        case .distinctValues: RangeFunction(FieldSketchStates.self) { state, _ in Double(state.tally.lines) }
        case .samples, .percentiles:
            RangeFunction(FieldSampleStates.self, compaction: .beyondExactSamples) { state, _ in Double(state.tally.lines) }
        }
    }
}
