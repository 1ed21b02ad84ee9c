import IngestRules
import LogEngine
import LogModel
import LogQL
import LogScan
import LogSnapshots

/// The values that lines give to some labels in a rule's pipeline.
struct SuppliedLabels {
    let names: [String]
    /// The distinct label sets by their encoded values, with the time of their first line.
    fileprivate var sets: [[UInt8]: (labels: Labels, first: Timestamp)] = [:]

    init(names: [String]) { self.names = names }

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
        for day in snapshot.days(in: time) {
            let request = ScanRequest(matching: plan.matching, time: day.intersection(time))
            let scan = try snapshot.scan(request, ScanHints.none)
            for unit in scan.units.indices {
                if isStopping() { throw BudgetError.cancelled }
                try scan.read(unit, into: &batch, statistics: &statistics)
                if batch.runs.isEmpty { continue }
                try pipeline.run(batch, streams: scan.streams, into: &sink)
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
        for field in fields {
            field.withValue(in: labels) { key.append(contentsOf: $0) }
            key.append(Self.separator)
        }
        if let known = supplied.sets[key], known.first <= time { return }
        let values = fields.map { field in
            field.withValue(in: labels) { String(decoding: $0, as: UTF8.self) }
        }
        let pairs = zip(supplied.names, values).map { Label($0, $1) }
        supplied.sets[key] = (Labels(pairs.filter { !$0.value.isEmpty }), time)
    }
}
