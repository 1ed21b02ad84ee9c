import IngestRules
import LogEngine
import LogModel
import LogQL
import LogScan
import LogSnapshots

/// The values that lines give to some labels in a rule's pipeline.
///
/// The values that no result has count as one, so the memory depends on the results.
struct SuppliedLabels {
    /// Stands for those values.
    fileprivate static let otherValue = Array("\0other".utf8)

    let names: [String]
    /// For each name, the values that the results have.
    fileprivate let values: [Set<[UInt8]>]
    /// The distinct label sets by their encoded values, with the time of their first line.
    fileprivate var sets: [[UInt8]: (labels: Labels, first: Timestamp)] = [:]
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

    /// Adds the lines of a query. Blocks.
    mutating func read(
        _ query: LogQuery, in snapshot: any LogSnapshot, time: TimeRange, isStopping: () -> Bool
    ) throws {
        var plan = try PipelinePlan(
            query, for: .rows(labels: NameSet(names), readsLine: false),
            passes: Set(PlanPass.allCases))
        let fields = names.map { RowField($0, names: &plan.names) }
        var sink = LabelSetSink(fields: fields, supplied: self)
        var pipeline = RowPipeline(plan)
        var batch = LogBatch()
        var statistics = QueryStatistics()
        var meter = Meter(memory)
        for day in snapshot.days(in: time) {
            let request = ScanRequest(matching: plan.matching, time: day.intersection(time))
            let scan = try snapshot.scan(request, ScanHints.none)
            for unit in scan.units.indices {
                if isStopping() { throw BudgetError.cancelled }
                try scan.read(unit, into: &batch, statistics: &statistics)
                if batch.runs.isEmpty { continue }
                try pipeline.run(batch, streams: scan.streams, into: &sink)
                try meter.reserve(exchange(&sink.addedBytes, with: 0))
            }
        }
        // An interrupted match has an arbitrary result.
        try Budget.check()
        self = sink.supplied
    }
}

private struct LabelSetSink: RowSink {
    /// No UTF-8 text has it.
    private static let separator: UInt8 = 0xFF

    let fields: [RowField]
    var supplied: SuppliedLabels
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
        for (field, known) in zip(fields, supplied.values) {
            value.removeAll(keepingCapacity: true)
            field.withValue(in: labels) { value.append(contentsOf: $0) }
            // A result has replacement characters in place of invalid UTF-8.
            if value.contains(where: { $0 >= 0x80 }) {
                value = Array(String(decoding: value, as: UTF8.self).utf8)
            }
            key += known.contains(value) ? value : SuppliedLabels.otherValue
            key.append(Self.separator)
        }
        let known = supplied.sets[key]
        if let known, known.first <= time { return }
        if known == nil { addedBytes += 128 + 64 * fields.count + 2 * key.count }
        let values = key.split(separator: Self.separator, omittingEmptySubsequences: false).map {
            String(decoding: $0, as: UTF8.self)
        }
        let pairs = zip(supplied.names, values).map { Label($0, $1) }
        supplied.sets[key] = (Labels(pairs.filter { !$0.value.isEmpty }), time)
    }
}
