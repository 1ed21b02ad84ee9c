/// What some of the rows of a range aggregation come to. The partial results of workers and of time slices merge in any order.
struct RangePartial: Sendable {
    /// Series, of which several may have the same labels, and the memory that is reserved for them.
    struct Batch: Sendable {
        var series: [RangeSink.Series] = []
        var reserved = 0
    }

    private(set) var series = MergedSeries()
    /// The memory that is reserved for the series.
    private(set) var reserved = 0
    /// Rows that have passed the pipeline.
    var rows = 0
    /// Of an instant query: rows that were counted and lie on a cut. See ``InstantSplit``.
    var atCuts: [RangeSink.Series] = []

    /// Returns the change of the memory that is needed.
    mutating func merge(_ other: RangePartial, _ grid: StepGrid) -> Int {
        if series.isEmpty && atCuts.isEmpty && rows == 0 && reserved == 0 {
            self = other
            return 0
        }
        rows += other.rows
        var cuts = MergedSeries()
        for one in atCuts + other.atCuts { _ = cuts.add(one, grid) }
        atCuts = Array(cuts)
        var change = 0
        for number in other.series.indices { change += series.add(other.series[number], grid) - other.series.byteCount(of: number) }
        return settle(other.reserved, change)
    }

    /// Returns the change of the memory that is needed.
    mutating func merge(_ batch: Batch, _ grid: StepGrid) -> Int {
        var change = 0
        for number in batch.series.indices { change += series.add(batch.series[number], grid) - batch.series[number].countedBytes }
        return settle(batch.reserved, change)
    }

    private mutating func settle(_ received: Int, _ change: Int) -> Int {
        reserved += received + max(change, -received)
        return max(change, -received)
    }

    /// Takes the rows on cuts out of the counts.
    mutating func subtractCuts(_ grid: StepGrid) {
        for excess in exchange(&atCuts, with: []) { series.subtract(excess, grid) }
    }

    /// Returns the bytes that are no longer needed.
    mutating func condense(_ panes: SamplePanes, _ context: QueryContext) throws(QueryError) -> Int {
        let freed = try series.condense(panes, context)
        reserved -= freed
        return freed
    }
}
