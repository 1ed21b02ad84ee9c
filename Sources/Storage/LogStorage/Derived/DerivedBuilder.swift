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
            return try streams(of: object.records).map { .labelSummary($0) } ?? .omitted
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

    /// Returns nil if there are too many.
    private func streams(of records: [SegmentRecord]) throws(StorageError) -> StreamTable? {
        var labels = NumberedTexts()
        var times: [(first: Timestamp, last: Timestamp)] = []
        let memory = Budget.reservation()
        try cache.forEachReader(of: records.map(segments.live)) {
            (_, reader, _) throws(StorageError) in
            try StorageError.underBudget(Budget.check)
            let table = reader.directory.streams
            for stream in 0..<table.count where memory.bytes <= options.mergeMemoryMax {
                let encoded = table.labels(stream).encoded
                let (number, isNew) = encoded.withUnsafeBytes { labels.number(of: $0) }
                if isNew {
                    times.append((.max, .min))
                    memory.charge(4 * encoded.count + 200)
                }
                times[number].first = min(times[number].first, table.firsts[stream])
                times[number].last = max(times[number].last, table.lasts[stream])
            }
        }
        if memory.bytes > options.mergeMemoryMax { return nil }
        let sets = (0..<labels.count).map {
            labels.texts.withBytes($0) { Labels(encodedUnchecked: $0) }
        }
        var builder = StreamTableBuilder()
        for number in Labels.order(of: sets) {
            builder.begin(sets[number])
            builder.add(rows: 1, rawBytes: 0, first: times[number].first, last: times[number].last)
        }
        return builder.finish()
    }

    /// Uses the summaries of single days where they exist.
    private func errors(in period: TimeRange, days: Int64) throws(StorageError) -> ErrorSummary? {
        var builder = ErrorSummaryBuilder()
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
                // The indexes of a batch are in memory together.
                var rows = 0
                let batch = rest.prefix(Self.segmentsMax).prefix { record in
                    defer { rows += record.rows }
                    return rows < 8 << 20
                }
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
        try cache.derived.forEachErrorIndex(of: batch) { indexes[$0] = $1 }
        try cache.forEachReader(of: batch) { (number, reader, _) throws(StorageError) in
            if builder.hasFailed { return }
            var index = indexes.removeValue(forKey: number)
            if index == nil { index = try errorIndex(of: batch[number].record) }
            guard let index else { return builder.fail() }
            builder.add(index, of: reader, in: time)
        }
    }
}
