import LogModel
import LogQL
import LogScan

extension QueryContext {
    /// Visits the starts of some streams, from the outcome summaries and from the lines that those
    /// do not cover. Each list is later than the one before it.
    package func forEachStartList(
        matching matchers: [Matcher], in time: TimeRange,
        _ body: (StartList, StreamList) throws(QueryError) -> Void
    ) async throws(QueryError) {
        let plan = try PipelinePlan(LogQuery(matchers: matchers), passes: passes)
        var hints = ScanHints()
        hints.metadataNames = OutcomeCollector.metadataNames
        hints.outcomes = WantedOutcomes(readsNames: false) { _, _ in true }
        hints.outcomes?.readsStarts = true
        var scans = SliceScans(time, of: snapshot, self, grain: MinuteSlot.minute)
        while let (_, scan) = try scans.next(plan, hints) {
            var all = StartListBuilder()
            for summary in scan.summarizedOutcomes {
                let before = all.memoryBytes
                all.add(summary.startList)
                try reserve(all.memoryBytes - before)
                try check()
            }
            let summarizedBytes = all.memoryBytes
            let collectors = try await collectStarts(in: scan)
            for collector in collectors { all.add(collector.builder.starts.finish()) }
            try body(all.finish(), scan.streams)
            release(collectors.reduce(summarizedBytes) { $0 + $1.builder.memoryBytes })
        }
    }

    private func collectStarts(in scan: any LogScan) async throws(QueryError) -> [OutcomeCollector]
    {
        try await forEachUnit(
            scan,
            make: { _ in
                var collector = OutcomeCollector()
                collector.needsOnlyStarts = true
                return collector
            },
            body: { (collector, _, batch) throws(QueryError) in
                let before = collector.builder.memoryBytes
                collector.add(batch, scan.streams)
                try self.reserve(collector.builder.memoryBytes - before)
            })
    }
}
