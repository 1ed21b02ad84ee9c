import LogEngine
import LogModel
import LogQL
import LogScan

/// The values that lines give to some labels in a rule's pipeline.
///
/// The values that no result has count as one, so the memory depends on the results.
struct SuppliedLabels {
    /// A query's stages, compiled for these labels.
    struct Pipeline {
        let query: LabelQuery
        let matching: LabelMatching
        fileprivate let fields: [RowField]
        fileprivate var stages: RowPipeline
    }

    /// Stands for those values.
    fileprivate static let otherValue = Array("\0other".utf8)

    let names: [String]
    /// For each name, the values that the results have.
    private let values: [Set<[UInt8]>]
    /// The distinct label sets by their encoded values, with the time of their first line.
    private var sets: [[UInt8]: (labels: Labels, first: Timestamp)] = [:]
    private let memory = Budget.reservation()

    init(names: [String], of results: Set<Labels>) {
        self.names = names
        values = names.map { name in Set(results.map { Array(($0[name] ?? "").utf8) } + [[]]) }
    }

    var pairs: Set<Label> { Set(sets.values.flatMap { $0.labels.pairs }) }

    /// Returns the label sets reduced to some names, with the time of their first line.
    func firstTimes(of kept: Set<String>) -> [Labels: Timestamp] {
        var times: [Labels: Timestamp] = [:]
        for (labels, first) in sets.values {
            let reduced = Labels(labels.pairs.filter { kept.contains($0.name) })
            times[reduced] = min(times[reduced] ?? .max, first)
        }
        return times
    }

    func pipeline(for query: LabelQuery) throws -> Pipeline {
        var plan = try PipelinePlan(
            query.query, for: .rows(labels: NameSet(names), readsLine: false),
            passes: Set(PlanPass.allCases))
        let fields = names.map { RowField($0, names: &plan.names) }
        return Pipeline(
            query: query, matching: plan.matching, fields: fields, stages: RowPipeline(plan))
    }

    /// Returns false if the pipeline makes no result of a stream's lines.
    func mayHaveResult(of stream: Labels, in pipeline: Pipeline) -> Bool {
        pipeline.matching.matches(stream)
            && zip(names, values).allSatisfy { name, known in
                known.contains(Array((stream[name] ?? "").utf8))
                    || !pipeline.query.keepsStreamLabel(name)
            }
    }

    /// Adds lines of the pipeline's streams.
    mutating func add(_ entries: PushedEntries, through pipeline: inout Pipeline) throws {
        var batch = LogBatch()
        for (number, stream) in entries.streams.enumerated()
        where pipeline.matching.matches(stream.labels) {
            batch.runs.append(LogBatch.Run(stream: number, rows: stream.rows))
        }
        if batch.runs.isEmpty { return }
        let columns = entries.columns
        batch.timestamps = columns.timestamps
        batch.lineEnds = columns.lineEnds
        batch.lines = columns.lines
        try MetadataDictionary.fill(
            &batch, ends: columns.metadataEnds, bytes: columns.metadata, names: nil)
        var sink = LabelSetSink(
            names: names, fields: pipeline.fields, values: values, sets: exchange(&sets, with: [:]))
        let streams = StreamList(entries.streams.map(\.labels))
        try pipeline.stages.run(batch, streams: streams, into: &sink)
        sets = sink.sets
        try memory.reserve(sink.addedBytes)
        // An interrupted match has an arbitrary result.
        try Budget.check()
    }
}

private struct LabelSetSink: RowSink {
    /// No UTF-8 text has it.
    private static let separator: UInt8 = 0xFF

    let names: [String]
    let fields: [RowField]
    let values: [Set<[UInt8]>]
    var sets: [[UInt8]: (labels: Labels, first: Timestamp)]
    var key: [UInt8] = []
    var value: [UInt8] = []
    /// The memory of the new label sets, until it is reserved.
    var addedBytes = 0

    mutating func begin(_ batch: LogBatch) {}

    mutating func take(
        _ rows: RunRows, _ labels: inout RunLabels, of batch: LogBatch, names: inout RowNames
    ) throws(QueryError) {
        var made = RowLabels()
        // swift-format-ignore: ReplaceForEachWithForLoop
        try rows.forEach { (row) throws(QueryError) in
            guard try labels.make(&made, of: row, in: batch, &names) else { return }
            add(made, at: batch.timestamps[row])
        }
    }

    mutating func take(
        _ row: Int, time: Timestamp, line: RowLine, labels: inout RowLabels, names: inout RowNames
    ) {
        add(labels, at: time)
    }

    private mutating func add(_ labels: RowLabels, at time: Timestamp) {
        key.removeAll(keepingCapacity: true)
        for (field, known) in zip(fields, values) {
            value.removeAll(keepingCapacity: true)
            field.withValue(in: labels) { value.append(contentsOf: $0) }
            // A result has replacement characters in place of invalid UTF-8.
            if value.contains(where: { $0 >= 0x80 }) {
                value = Array(String(decoding: value, as: UTF8.self).utf8)
            }
            key += known.contains(value) ? value : SuppliedLabels.otherValue
            key.append(Self.separator)
        }
        let known = sets[key]
        if let known, known.first <= time { return }
        if known == nil { addedBytes += 128 + 64 * fields.count + 2 * key.count }
        let texts = key.split(separator: Self.separator, omittingEmptySubsequences: false).map {
            String(decoding: $0, as: UTF8.self)
        }
        let pairs = zip(names, texts).map { Label($0, $1) }
        sets[key] = (Labels(pairs.filter { !$0.value.isEmpty }), time)
    }
}
