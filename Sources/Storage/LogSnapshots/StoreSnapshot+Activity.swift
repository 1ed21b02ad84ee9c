import LogCatalog
import LogModel
import LogRetention
import LogScan
import LogSegments
import LogStorage

extension StoreSnapshot {
    /// Reports when the streams in a range of whole days have entries, and how many, but not their
    /// bytes. It reads the label summaries of the days that have one.
    public func forEachActivity(
        in time: TimeRange, _ body: (StreamUsage) throws(BudgetError) -> Void
    ) throws(StorageError) {
        try view.gaps.check(time)
        let days = view.stored.days.filter {
            time.contains($0.first) && time.contains($0.last) && UTCDay.end($0.number) <= view.now
        }
        let isLocal = view.stored.objects.scheduler == nil
        let wanted = isLocal ? [] : days.compactMap { DerivedObject(labelSummaryOf: $0) }
        var summarized = Set<DerivedObject.Kind>()
        try view.cache.derived.forEach(of: wanted, in: view.stored.objects) {
            (number, contents) throws(StorageError) in
            guard case .labelSummary(let table, let periods?) = contents,
                let usages = visibleUsages(periods, of: table)
            else { return }
            summarized.insert(wanted[number].kind)
            try StorageError.underBudget { () throws(BudgetError) in
                try Budget.check()
                for usage in usages { try body(usage) }
            }
        }
        var rest = view
        rest.stored.days.removeAll { summarized.contains(.labelSummary(day: $0.number)) }
        try StoreSnapshot(rest).forEachUsage(in: time, needsLabels: true, body)
    }

    /// Returns nil if only a part of some period is visible.
    private func visibleUsages(_ periods: StreamPeriods, of table: StreamTable) -> [StreamUsage]? {
        var usages: [StreamUsage] = []
        for (stream, own) in periods.streams.enumerated() {
            let labels = table.labels(stream)
            let start = view.horizon.start(of: labels)
            for period in own where period.last >= start {
                if period.first < start { return nil }
                usages.append(
                    StreamUsage(
                        labels: labels, first: period.first, last: period.last, lines: period.rows,
                        rawBytes: 0))
            }
        }
        return usages
    }
}
