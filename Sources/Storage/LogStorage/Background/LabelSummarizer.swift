import LogCatalog
import LogModel
import LogSegments
import ObjectStores
import Synchronization

/// Writes the ``LabelSummaries`` of finished days in a bucket.
final class LabelSummarizer: Sendable {
    private let catalog: CatalogWriter
    private let budgets: MaintenanceBudgets
    private let options: StorageOptions
    /// The summaries in the bucket, while there are days to examine.
    private let stored = Mutex<Set<String>?>(nil)

    init(catalog: CatalogWriter, budgets: MaintenanceBudgets, options: StorageOptions) {
        (self.catalog, self.budgets, self.options) = (catalog, budgets, options)
    }

    /// Examines one day, and returns whether there was one.
    func summarizeNext() throws -> Bool {
        let next = catalog.state.withLock { state -> (key: TenantDay, day: SegmentIndex.Day?)? in
            guard state.fault == nil, let key = state.segments.schedule.unsummarized.popFirst() else { return nil }
            // An older release would not delete it together with the erased lines.
            let isWanted = !catalog.objects.isLocal && state.cluster.format >= .lifecycle && state.cluster.work.isOurs("\(key)")
            return (key, isWanted ? state.segments.index.day(key.day, of: key.tenant) : nil)
        }
        guard let next else {
            stored.withLock { $0 = nil }
            return false
        }
        guard let day = next.day else { return true }
        do { try summarize(day) } catch {
            let retry = catalog.clock.monotonic().saturatingAdd(options.daySettleTime)
            catalog.state.withLock { $0.segments.schedule.postpone(next.key, until: retry) }
            throw error
        }
        return true
    }

    private func summarize(_ day: SegmentIndex.Day) throws {
        let names = try stored.withLock { $0 } ?? Set(catalog.objects.list(LabelSummaries.prefix))
        stored.withLock { $0 = names }
        let name = LabelSummaries.name(day)
        if names.contains(name) { return }
        let table = try budgets.run(.merge, rawBytes: day.records.count << 16) { try streams(of: day) }
        guard let bytes = table.flatMap({ LabelSummaries.encode($0, of: day) }) else { return }
        do throws(ObjectStoreError) {
            let writer = try catalog.objects.write(name)
            try writer.append(bytes)
            try writer.finish()
        } catch { if !error.isConflict { throw error } }
    }

    /// Returns nil if there are too many.
    private func streams(of day: SegmentIndex.Day) throws(StorageError) -> StreamTable? {
        var (labels, times) = (NumberedTexts(), [(first: Timestamp, last: Timestamp)]())
        let memory = Budget.reservation()
        for start in stride(from: 0, to: day.records.count, by: 256) {
            let segments = day.records[start...].prefix(256).map { LiveSegment($0, in: catalog.segmentObjects) }
            try catalog.cache.forEachReader(of: segments) { _, reader, _ throws(StorageError) in
                try StorageError.underBudget(Budget.check)
                let table = reader.directory.streams
                for stream in 0..<table.count where memory.bytes <= options.mergeMemoryMax {
                    let encoded = table.labels(stream).encoded
                    let (number, isNew) = encoded.withUnsafeBytes { labels.number(of: $0) }
                    if isNew {
                        times.append((.max, .min))
                        memory.charge(4 * encoded.count + 200)
                    }
                    times[number] = (min(times[number].first, table.firsts[stream]), max(times[number].last, table.lasts[stream]))
                }
            }
            if memory.bytes > options.mergeMemoryMax { return nil }
        }
        let sets = (0..<labels.count).map { labels.texts.withBytes($0) { Labels(encodedUnchecked: $0) } }
        var builder = StreamTableBuilder()
        for number in Labels.order(of: sets) {
            builder.begin(sets[number])
            builder.add(rows: 1, rawBytes: 0, first: times[number].first, last: times[number].last)
        }
        return builder.finish()
    }
}
