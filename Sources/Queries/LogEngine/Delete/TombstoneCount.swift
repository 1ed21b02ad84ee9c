import LogModel
import LogScan

/// The entries that a tombstone would cover, counted by its own pipeline from the start of its range up to ``next``.
public struct TombstoneCount: Equatable, Sendable {
    public var lines = 0
    /// Lines that the same query shows with an error, and that are not covered.
    public var failedLines = 0
    /// The times of the first and the last covered entry.
    public var oldest: Timestamp?
    public var newest: Timestamp?
    /// The start of what is left to count; nil if nothing is.
    public var next: Timestamp?

    private mutating func add(_ other: TombstoneCount) {
        lines += other.lines
        failedLines += other.failedLines
        oldest = [oldest, other.oldest].compactMap(\.self).min()
        newest = [newest, other.newest].compactMap(\.self).max()
    }

    /// - Parameter patience: after so long it ends with the current time slice.
    static func counting(_ tombstone: Tombstone, patience: Duration, _ context: QueryContext) async throws(QueryError) -> TombstoneCount {
        let deadline = ContinuousClock.now + patience
        var total = TombstoneCount()
        var scans = SliceScans(tombstone.time, of: context.snapshot, context, mayStopEarly: true)
        context.beginPipeline()
        while let (slice, scan) = try scans.next(tombstone.plan, tombstone.plan.scanHints) {
            for worker in try await workers(of: scan, tombstone, context) {
                context.add(worker.pipeline, passed: worker.state.lines)
                total.add(worker.state)
            }
            if scans.count > 0 && ContinuousClock.now >= deadline {
                total.next = slice.end
                break
            }
        }
        return total
    }

    private static func workers(of scan: any LogScan, _ tombstone: Tombstone, _ context: QueryContext) async throws(QueryError)
        -> [PipelineWorker<TombstoneCount>]
    {
        try await context.forEachUnit(
            scan,
            make: { (isFirst) throws(QueryError) in
                PipelineWorker(isFirst ? tombstone.plan : try tombstone.plan.recompiled(), state: TombstoneCount())
            },
            body: { (worker, _, batch) throws(QueryError) in
                var sink = CoveredRows(takesFailedRows: tombstone.takesFailedRows)
                try Regex2.allowingSlowMatches { () throws(QueryError) in
                    try worker.pipeline.run(batch, streams: scan.streams, into: &sink)
                }
                let times = sink.rows.lazy.map { batch.timestamps[Int($0)] }
                worker.state.add(
                    TombstoneCount(lines: sink.rows.count, failedLines: sink.failedCount, oldest: times.min(), newest: times.max()))
            }, reason: .counted)
    }
}
