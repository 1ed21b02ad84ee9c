import LogModel
import LogQL
import LogScan

extension Tombstone {
    /// Of one stream; further ones extend the last.
    private static let periodsMax = 64

    func mayCover(_ stream: Labels, in period: TimeRange) -> Bool {
        !time.intersection(period).isEmpty && matching.matches(stream)
    }

    /// Returns whether it may cover an error of a stream in some time. Its filters usually prune storage, so that this search costs far
    /// less than fingerprinting all errors again.
    func errorTest(for request: ScanRequest, in snapshot: any LogSnapshot) throws(StorageError)
        -> @Sendable (Labels, TimeRange) -> Bool
    {
        guard needsRows, !time.intersection(request.time).isEmpty else {
            return { mayCover($0, in: $1) }
        }
        do {
            let periods = try coveredErrors(within: request, of: snapshot)
            return { stream, time in
                periods[stream]?.contains { !$0.intersection(time).isEmpty } ?? false
            }
        } catch {
            throw error as? StorageError
                ?? StorageError(.unavailable, "cannot apply a delete request: \(error)")
        }
    }

    /// Returns false only if removing the covered entries leaves the snapshot's errors as they are.
    public func mayCoverErrors(in snapshot: any LogSnapshot) throws -> Bool {
        try !coveredErrors(within: plan.request(time), of: snapshot).isEmpty
    }

    private func coveredErrors(within outer: ScanRequest, of snapshot: any LogSnapshot) throws
        -> [Labels: [TimeRange]]
    {
        let filters = query.stages.prefix { if case .lineFilter = $0 { true } else { false } }
        let stages = Array(filters) + [Stage.errors] + query.stages[filters.endIndex...]
        let errors = LogQuery(matchers: query.matchers + outer.matching.matchers, stages: stages)
        let plan = try PipelinePlan(errors, for: self.plan.demand, passes: self.plan.passes)
        var pipeline = RowPipeline(plan)
        var periods: [Labels: [TimeRange]] = [:]
        var request = plan.request(time.intersection(outer.time))
        request.directoryBytesMax = outer.directoryBytesMax
        try snapshot.forEachBatch(request, plan.scanHints) { batch, streams in
            let rows = try pipeline.passingRows(of: batch, streams: streams)
            for run in batch.runs {
                let own = rows[
                    rows.partition {
                        $0 < run.rows.lowerBound
                    }..<rows.partition { $0 < run.rows.upperBound }]
                var times = own.map { batch.timestamps[Int($0)] }
                if times.isEmpty { continue }
                var known = periods[streams[run.stream]] ?? []
                if known.count == Self.periodsMax, let last = known.popLast() {
                    times += [last.start, last.end - 1]
                }
                periods[streams[run.stream]] =
                    known + [TimeRange(first: times.min() ?? .min, last: times.max() ?? .max)]
            }
            return true
        }
        return periods
    }
}
