import LogCatalog
import LogModel
import LogRetention
import LogScan
import LogSegments
import LogStorage

extension StoreSnapshot {
    public func forEachErrorSummary(
        matching: LabelMatching, within times: [TimeRange], _ body: ErrorSummary.Visitor
    ) throws(StorageError) {
        guard share == nil, !RetentionPolicy.isInternal(view.tenant) else { return }
        let today = TimeRange(start: UTCDay.start(UTCDay.number(view.now)), end: .max)
        guard times.contains(where: { $0.start < today.start }) else { return }
        var excluded = TimeRange.all.gaps(between: times) + unflushedTimes + [today]
        for length in ErrorSummary.lengths {
            let open = TimeRange.all.gaps(between: excluded)
            let wanted = DerivedObject.errorSummaries(of: view.stored.days, length: length) {
                open.cover($0) && view.gaps.warnings(in: $0).isEmpty
            }
            try view.cache.derived.forEach(of: wanted, in: view.stored.objects) {
                (number, contents) throws(StorageError) in
                guard case .errorSummary(let summary) = contents,
                    let visible = visiblePart(of: summary, matching: matching)
                else { return }
                let period = wanted[number].period
                try view.gaps.check(period)
                try body(period, visible)
                excluded.append(period)
            }
        }
    }

    /// Returns nil if only some occurrences of an error have expired.
    private func visiblePart(of summary: ErrorSummary, matching: LabelMatching) -> ErrorSummary? {
        let starts = summary.streams.map {
            matching.matches($0) ? view.horizon.start(of: $0) : .max
        }
        var visible = summary
        let kept = summary.entries.indices.filter {
            summary.entries[$0].last >= starts[summary.entries[$0].kind.stream]
        }
        visible.entries = kept.map { summary.entries[$0] }
        if !summary.titles.isEmpty { visible.titles = kept.map { summary.titles[$0] } }
        return visible.entries.allSatisfy { $0.first >= starts[$0.kind.stream] } ? visible : nil
    }
}
