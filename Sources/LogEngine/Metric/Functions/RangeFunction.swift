import LogQL

/// What a range aggregation makes of the rows in a window. Each has a file of its own beside this one.
struct RangeFunction: Sendable {
    /// Of the values that were unwrapped.
    enum OfSamples: Sendable {
        /// Of their totals.
        case totals(@Sendable (_ total: Moments, _ seconds: Double) -> Double)
        /// Of all of them, window by window.
        case windows(@Sendable (SampleWindows, _ parameter: Double, inout StepSeries) throws(QueryError) -> Void)
    }

    /// Of rows and their bytes, nothing being unwrapped; nil: it needs values.
    var ofRows: (@Sendable (_ rows: Double, _ bytes: Double, _ seconds: Double) -> Double)?
    var countsBytes = false
    /// Nil: it takes none.
    var ofSamples: OfSamples?
    /// What is left of samples that no window tells apart; nil: each counts for itself.
    var remainder: SamplePanes.Remainder?
    /// What over series of this comes to this over all their rows: a sum of sums is the sum. Nil: nothing does.
    var whole: VectorAggregation.Operation?
    /// It asks whether there are rows at all.
    var isAbsence = false
    /// The order of samples with one timestamp shows in the result, so it is not distributed.
    var dependsOnOrder = false
}

extension RangeAggregation.Operation {
    var function: RangeFunction {
        switch self {
        case .rate: .rate
        case .rateCounter: .rateCounter
        case .countOverTime: .countOverTime
        case .bytesRate: .bytesRate
        case .bytesOverTime: .bytesOverTime
        case .absentOverTime: .absentOverTime
        case .sumOverTime: .sumOverTime
        case .avgOverTime: .avgOverTime
        case .minOverTime: .minOverTime
        case .maxOverTime: .maxOverTime
        case .stddevOverTime: .stddevOverTime
        case .stdvarOverTime: .stdvarOverTime
        case .quantileOverTime: .quantileOverTime
        case .firstOverTime: .firstOverTime
        case .lastOverTime: .lastOverTime
        }
    }
}
