import LogModel

/// What some of the rows of a range aggregation come to. The partial results of workers and of time slices merge in any order.
struct RangePartial: Sendable {
    /// Series, of which several may have the same labels, and the memory that is reserved for them.
    struct Batch: Sendable {
        var series: [RangeSink.Series] = []
        var reserved = 0
    }

    private(set) var series: [RangeSink.Series] = []
    /// The memory that is reserved for the series.
    private(set) var reserved = 0
    /// Rows that have passed the pipeline.
    var rows = 0
    /// Of an instant query: rows that were counted and lie on a cut. See ``InstantSplit``.
    var atCuts: [RangeSink.Series] = []
    private var numbers = HashIndex()

    /// Returns the bytes that are no longer needed.
    mutating func merge(_ other: RangePartial, _ grid: StepGrid) -> Int {
        if series.isEmpty && atCuts.isEmpty && rows == 0 && reserved == 0 {
            self = other
            return 0
        }
        rows += other.rows
        var cuts = RangePartial()
        _ = cuts.merge(Batch(series: atCuts + other.atCuts), grid)
        atCuts = cuts.series
        return merge(Batch(series: other.series, reserved: other.reserved), grid)
    }

    /// Returns the bytes that are no longer needed.
    mutating func merge(_ batch: Batch, _ grid: StepGrid) -> Int {
        var freed = 0
        for one in batch.series {
            let hash = one.labels.encoded.withUnsafeBytes { KeyedHash.of($0) }
            guard let known = numbers.number(hash, where: { series[$0].labels == one.labels }) else {
                numbers.add(hash)
                series.append(one)
                continue
            }
            let before = series[known].counts.points.count + series[known].bytes.points.count
            series[known].add(one, grid)
            let grown = series[known].counts.points.count + series[known].bytes.points.count - before
            freed += RangeSink.Series.byteCount + one.labels.encoded.count + 8 * (one.counts.points.count + one.bytes.points.count - grown)
        }
        freed = min(freed, batch.reserved)
        reserved += batch.reserved - freed
        return freed
    }

    /// Takes the rows on cuts out of the counts.
    mutating func subtractCuts(_ grid: StepGrid) {
        for excess in exchange(&atCuts, with: []) {
            guard let known = series.firstIndex(where: { $0.labels == excess.labels }) else { continue }
            series[known].counts.add(excess.counts, times: -1, pointsMax: grid.count)
            series[known].bytes.add(excess.bytes, times: -1, pointsMax: grid.count)
        }
    }

    /// Returns the bytes that are no longer needed.
    mutating func condense(_ panes: SamplePanes, _ context: QueryContext) throws(QueryError) -> Int {
        var freed = 0
        for index in series.indices {
            try context.check()
            freed += series[index].times.count * RangeSink.sampleBytes
            panes.condense(&series[index])
            freed -= series[index].times.count * RangeSink.sampleBytes
        }
        reserved -= freed
        return freed
    }
}

extension RangeSink.Series {
    fileprivate mutating func add(_ other: Self, _ grid: StepGrid) {
        counts.add(other.counts, pointsMax: grid.count)
        bytes.add(other.bytes, pointsMax: grid.count)
        if other.times.isEmpty { return }
        if !other.weights.isEmpty || !weights.isEmpty {
            if weights.isEmpty { weights = Array(repeating: 1, count: times.count) }
            weights += other.weights.isEmpty ? Array(repeating: 1, count: other.times.count) : other.weights
        }
        times += other.times
        values += other.values
    }
}
