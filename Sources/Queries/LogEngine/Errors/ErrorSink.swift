import LineStages
import LogModel
import LogQL
import LogScan

/// Collects the rows that pass ``LogQuery/errorVariants``.
struct ErrorSink: RowSink {
    static let demand = PipelinePlan.Demand.rows(
        labels: NameSet(Stage.fingerprintVariant.errorLabels + ApplicationVersion.labels)
            .union([ErrorIndex.levelName]).withError)

    var builder = ErrorIndexBuilder()
    private(set) var passed = 0
    private let fingerprint: RowField
    private let variant: RowField
    private let title: RowField
    private let level: RowField
    private let versions: [RowField]
    private var runs: [LogBatch.Run] = []

    init(names: inout RowNames) {
        fingerprint = RowField(ErrorLabel.fingerprint, names: &names)
        variant = RowField(ErrorLabel.variant, names: &names)
        title = RowField(ErrorLabel.title, names: &names)
        level = RowField(ErrorIndex.levelName, names: &names)
        versions = ApplicationVersion.labels.map { RowField($0, names: &names) }
    }

    mutating func begin(_ batch: LogBatch) { runs = batch.runs }

    mutating func take(
        _ rows: RunRows, _ stages: inout RunLabels, of batch: LogBatch, names: inout RowNames
    ) throws(QueryError) {
        var labels = RowLabels()
        try rows.forEach(newestFirst: false) { (row) throws(QueryError) in
            guard try stages.make(&labels, of: row, in: batch, &names) else { return }
            add(row, time: batch.timestamps[row], RowLine(), labels)
        }
    }

    mutating func take(
        _ row: Int, time: Timestamp, line: RowLine, labels: inout RowLabels, names: inout RowNames
    ) {
        add(row, time: time, line, labels)
    }

    private mutating func add(_ row: Int, time: Timestamp, _ line: RowLine, _ labels: RowLabels) {
        let group = fingerprint.withValue(in: labels) { [title] digits in
            // A later stage may have dropped the label.
            digits.isEmpty
                ? nil
                : builder.group(fingerprint: digits) {
                    title.withValue(in: labels) { String(decoding: $0, as: UTF8.self) }
                }
        }
        guard let group else { return }
        let stream = runs[runs.partition { $0.rows.upperBound <= row }].stream
        let version = version(labels, line)
        let variant = variant.withValue(in: labels) { digits in
            digits.reduce(UInt64(0)) { $0 << 4 | UInt64(Hex.value($1) ?? 0) }
        }
        let level = level.withValue(in: labels) { builder.text($0) }
        let kind = ErrorIndex.Kind(
            stream: stream, group: group, version: version, level: level, variant: variant)
        builder.add(time, of: kind)
        passed += 1
    }

    private mutating func version(_ labels: borrowing RowLabels, _ line: RowLine) -> Int {
        func number(_ text: Slice<UnsafeRawBufferPointer>) -> Int {
            builder.text(
                UnsafeRawBufferPointer(rebasing: text.prefix(ApplicationVersion.bytesMax)))
        }
        func value(of field: RowField) -> Int? {
            field.withValue(in: labels) { $0.isEmpty ? nil : number($0[...]) }
        }
        for field in versions.dropLast() {
            if let found = value(of: field) { return found }
        }
        if let own = line.withBytes({ bytes in ApplicationVersion.withValue(in: bytes, number) }) {
            return own
        }
        return value(of: versions[versions.count - 1])
            ?? builder.text(UnsafeRawBufferPointer(start: nil, count: 0))
    }
}

extension ErrorIndex {
    /// Reads all errors of a snapshot on the calling thread. Returns nil if they are too many.
    public static func build(
        from snapshot: any LogSnapshot, bytesMax: Int = memoryBytesMax
    ) throws -> ErrorIndex? {
        var plan = try PipelinePlan(
            LogQuery(matchers: []).errorVariants, for: ErrorSink.demand,
            passes: PlanPass.passes(plain: false))
        plan.scanHints.errors?.usesIndex = false
        var sink = ErrorSink(names: &plan.names)
        var pipeline = RowPipeline(plan)
        try snapshot.forEachBatch(plan.request(.all), plan.scanHints) { batch, streams in
            try pipeline.run(batch, streams: streams, into: &sink)
            return sink.builder.memoryBytes <= bytesMax
        }
        return sink.builder.memoryBytes <= bytesMax ? sink.builder.finish() : nil
    }
}
