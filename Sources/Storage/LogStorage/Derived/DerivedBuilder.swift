import LogCatalog
import LogModel
import LogScan
import LogSegments

/// Computes the contents of a derived object from a tenant's segments.
struct DerivedBuilder {
    /// So many segments are open at a time.
    private static let segmentsMax = 128

    private let segments: TenantSegments
    private let options: StorageOptions
    /// Its own, so that it displaces nothing that queries use.
    private let cache: SegmentCache

    init(segments: TenantSegments, options: StorageOptions) {
        self.segments = segments
        self.options = options
        cache = SegmentCache(bytesMax: 0, blockBytesMax: 0, memory: options.readMemory)
    }

    func contents(of object: DerivedObject) throws -> DerivedObject.Contents {
        switch object.kind {
        case .errorIndex:
            return try errorIndex(of: object.records[0]).map { .errorIndex($0) } ?? .omitted
        case .outcomeSummary:
            return try build(options.summarizeOutcomes, of: object.records[0])?.contents ?? .omitted
        case .labelSummary:
            return try labelSummary(of: object.records)
        case .errorSummary(_, let length):
            return try errors(in: object.period, days: length).map { .errorSummary($0) } ?? .omitted
        }
    }

    private func errorIndex(of record: SegmentRecord) throws(StorageError) -> ErrorIndex? {
        try build(options.indexErrors, of: record)
    }

    private func build<Contents>(
        _ read: (@Sendable (TenantView) throws -> Contents?)?, of record: SegmentRecord
    ) throws(StorageError) -> Contents? {
        var only = segments
        only.days = SegmentIndex([record]).tenants[record.tenant] ?? []
        let view = TenantView(tenant: record.tenant, segments: only, cache: cache)
        do { return try read?(view) } catch { throw StorageError(wrapping: error) }
    }

    /// Omits the streams if there are too many.
    private func labelSummary(of records: [SegmentRecord]) throws(StorageError)
        -> DerivedObject.Contents
    {
        var labels = NumberedTexts()
        var periods: [[StreamPeriods.Period]] = []
        let memory = Budget.reservation()
        try cache.forEachReader(of: records.map(segments.live)) {
            (place, reader, _) throws(StorageError) in
            try StorageError.underBudget(Budget.check)
            let (table, record) = (reader.directory.streams, records[place])
            for stream in 0..<table.count where memory.bytes <= options.mergeMemoryMax {
                let encoded = table.labels(stream).encoded
                let (number, isNew) = encoded.withUnsafeBytes { labels.number(of: $0) }
                if isNew {
                    periods.append([])
                    memory.charge(4 * encoded.count + 250)
                }
                let period = StreamPeriods.Period(
                    first: max(table.firsts[stream], record.firstTime),
                    last: min(table.lasts[stream], record.lastTime), rows: Int(table.rows[stream]))
                if let joined = periods[number].last?.joined(with: period) {
                    periods[number][periods[number].count - 1] = joined
                } else {
                    periods[number].append(period)
                    memory.charge(2 * MemoryLayout<StreamPeriods.Period>.stride)
                }
            }
        }
        if memory.bytes > options.mergeMemoryMax { return .omitted }
        let sets = (0..<labels.count).map {
            labels.texts.withBytes($0) { Labels(encodedUnchecked: $0) }
        }
        let order = Labels.order(of: sets)
        var builder = StreamTableBuilder()
        for number in order {
            let first = periods[number].lazy.map(\.first).min() ?? .max
            let last = periods[number].lazy.map(\.last).max() ?? .min
            builder.begin(sets[number])
            builder.add(rows: 1, rawBytes: 0, first: first, last: last)
        }
        return .labelSummary(builder.finish(), StreamPeriods(streams: order.map { periods[$0] }))
    }

    /// Uses the summaries of single days where they exist.
    private func errors(in period: TimeRange, days: Int64) throws(StorageError) -> ErrorSummary? {
        var builder = ErrorSummaryBuilder(readMemory: options.readMemory)
        var covered: [TimeRange] = []
        let parts = DerivedObject.errorSummaries(of: segments.days, length: 1) {
            days > 1 && [period].cover($0)
        }
        try cache.derived.forEach(of: parts, in: segments.objects) { number, contents in
            guard let contents else { return }
            covered.append(parts[number].period)
            if case .errorSummary(let part) = contents { builder.add(part) } else { builder.fail() }
        }
        for time in period.gaps(between: covered) {
            var rest = segments.days.records(in: time).sorted { $0.firstTime < $1.firstTime }[...]
            while !rest.isEmpty && !builder.hasFailed {
                let batch = rest.prefix(Self.segmentsMax)
                try addErrors(of: batch.map(segments.live), in: time, to: &builder)
                rest.removeFirst(batch.count)
            }
        }
        return builder.finish()
    }

    private func addErrors(
        of batch: [LiveSegment], in time: TimeRange, to builder: inout ErrorSummaryBuilder
    ) throws(StorageError) {
        var indexes: [Int: ErrorIndex] = [:]
        var room = options.readMemory.derivedBytesMax(atMost: ErrorIndex.memoryBytesMax)
        try cache.derived.forEachErrorIndex(of: batch) { number, index in
            room -= index.memoryBytes
            if room >= 0 { indexes[number] = index }
        }
        try cache.forEachReader(of: batch) { (number, reader, _) throws(StorageError) in
            if builder.hasFailed { return }
            var index = indexes.removeValue(forKey: number)
            if index == nil && room < 0 {
                try cache.derived.forEachErrorIndex(of: [batch[number]]) { index = $1 }
            }
            if index == nil { index = try errorIndex(of: batch[number].record) }
            guard let index else { return builder.fail() }
            builder.add(index, of: reader, in: time)
        }
    }
}
