import LogModel
import LogQL
import LogScan

/// Takes the rows before a `distinct`, or those of a subquery, and keeps the first of each combination of values.
struct DistinctSink: RowSink {
    /// The table may grow by so much before the budget is asked.
    private static let slackBytes = 64 << 10

    private(set) var table: FirstRows
    private(set) var passed = 0
    /// Set by the caller before each block.
    var arrival = 0
    private let fields: [RowField]
    /// A subquery has no value for a line that lacks its field.
    private let skipsEmpty: Bool
    private let bound: LogBound
    private let context: QueryContext
    /// By kind of row: its key, and the number of its rank if the rows are sorted.
    private var kinds = KindTally()
    private let known: KnownSamples
    private let isSorted: Bool
    /// Of the current run.
    private var ranks: [[UInt8]] = []
    private var isNewBlock = true
    private var key: [UInt8] = []
    /// The keys whose row is in the current block.
    private var changed: [Int] = []

    init(_ fields: [String], skipsEmpty: Bool, plan: PipelinePlan, bound: LogBound, names: inout RowNames, context: QueryContext) {
        self.fields = fields.map { RowField($0, names: &names) }
        (self.skipsEmpty, self.bound, self.context) = (skipsEmpty, bound, context)
        table = FirstRows(isForward: bound.isForward)
        isSorted = plan.steps.contains(where: \.syntax.isSort)
        // The numbers of ranks do not outlast a run.
        known = KnownSamples(names: isSorted ? nil : plan.usedLabels)
    }

    var newestFirst: Bool { !bound.isForward }

    func needs(_ time: Timestamp) -> Bool { bound.allows(time) }

    mutating func begin(_ batch: LogBatch) {
        isNewBlock = true
        changed.removeAll(keepingCapacity: true)
    }

    mutating func take(_ rows: RunRows, _ labels: inout RunLabels, of batch: LogBatch, names: inout RowNames) throws(QueryError) {
        var kinds = exchange(&self.kinds, with: KindTally())
        defer { self.kinds = kinds }
        if !known.begin(labels.stream) || isNewBlock { kinds.begin(labels.kinds) }
        isNewBlock = false
        ranks.removeAll(keepingCapacity: true)
        try known.learn(rows, &labels, of: batch, &names, into: &kinds) { (made, _) throws(QueryError) in
            guard let number = try number(of: made) else { return nil }
            if isSorted { ranks.append(made.rank) }
            return (number, Double(ranks.count - 1))
        }
        let codes = labels.kinds
        rows.forEach(newestFirst: newestFirst) { row in
            let slot = kinds.slots[codes[row]]
            guard let number = slot.series else { return }
            passed += 1
            let time = batch.timestamps[row]
            if isSorted || table.mayPrecede(time, of: number) {
                offer(row, time, rank: isSorted ? ranks[Int(slot.value)] : [], for: number)
            }
        }
    }

    mutating func take(_ row: Int, time: Timestamp, line: RowLine, labels: inout RowLabels, names: inout RowNames) throws(QueryError) {
        guard let number = try number(of: labels) else { return }
        passed += 1
        offer(row, time, rank: labels.rank, for: number)
    }

    /// - Parameter streams: given if the batch has whole rows, whose IDs are then kept.
    mutating func endBlock(_ batch: LogBatch, identifyingBy streams: StreamList?) throws(QueryError) {
        if let streams {
            for number in changed where table.rows[number].id == 0 {
                table.identify(number, as: EntryID.of(row: table.rows[number].row, in: batch, streams: streams))
            }
        }
        try table.settle(context)
    }

    private mutating func offer(_ row: Int, _ time: Timestamp, rank: [UInt8], for number: Int) {
        let entry = FirstRows.Row(time: time, arrival: arrival, row: row, line: [], labels: 0, rank: rank)
        if table.offer(entry, for: number) { changed.append(number) }
    }

    /// The key of one field is its value. In that of several, each but the last value follows its length.
    private mutating func number(of labels: borrowing RowLabels) throws(QueryError) -> Int? {
        var key = exchange(&self.key, with: [])
        defer { self.key = key }
        key.removeAll(keepingCapacity: true)
        for (place, field) in fields.enumerated() {
            field.withValue(in: labels) { value in
                if place < fields.count - 1 { key.append(varint: value.count) }
                key.append(contentsOf: value)
            }
            guard key.count <= RowLabels.bytesMax else {
                throw QueryError(.limit, "the distinct fields of one line exceed \(RowLabels.bytesMax) bytes: use shorter fields")
            }
        }
        if skipsEmpty && key.isEmpty { return nil }
        let number = key.withUnsafeBytes { table.number(of: $0) }
        try table.settle(context, slack: Self.slackBytes)
        return number
    }
}
