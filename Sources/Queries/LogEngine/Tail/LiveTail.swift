import LogModel
import LogQL
import LogScan

/// A log query over what is pushed while it runs: the same pipeline as over stored blocks.
///
///     var tail = try LiveTail(query, categorizeLabels: false)
///     while let delivery = await feed.next() { send(try tail.lines(of: delivery)) }
public struct LiveTail {
    private let matching: LabelMatching
    /// What it needs of the entries that peers acknowledge.
    public let rowDemand: RowDemand
    private var pipeline: RowPipeline
    private let categorizeLabels: Bool
    /// Sets ``ResultEntry/id``.
    public var identifiesEntries = false

    /// - Throws: ``QueryError`` `.badRequest` for a query that cannot run.
    public init(_ query: LogQuery, categorizeLabels: Bool) throws(QueryError) {
        try query.rejectWholeRangeStages(in: "a tail")
        let plan = try PipelinePlan(query, passes: PlanPass.passes(plain: false))
        (matching, pipeline) = (plan.matching, RowPipeline(plan))
        rowDemand = RowDemand(selections: [plan.selection], in: .all, .lines)
        self.categorizeLabels = categorizeLabels
    }

    /// New lines, ascending by time.
    public mutating func lines(of delivery: TailBatch) throws(QueryError) -> [TailLine] {
        let scratch = Budget.reservation()
        defer { withExtendedLifetime(scratch) {} }
        let matchingBytes = delivery.pushes.reduce(0) { sum, push in
            push.streams.reduce(sum) { matching.matches($1.labels) ? $0 + push.columns.byteCount(of: $1.rows) + 24 * $1.rows.count : $0 }
        }
        try QueryError.underBudget { () throws(BudgetError) in try scratch.reserve(2 * matchingBytes) }
        var batch = LogBatch()
        let streams: [Labels]
        do throws(StorageError) { streams = try delivery.read(matching: matching, into: &batch) } catch {
            throw QueryError(error)
        }
        var sink = TailSink(categorizeLabels: categorizeLabels)
        try pipeline.run(batch, streams: StreamList(streams), into: &sink)
        try Budget.current?.checkQuery()
        if identifiesEntries {
            let streams = StreamList(streams)
            for (index, row) in sink.rows.enumerated() { sink.lines[index].entry.id = EntryID.of(row: row, in: batch, streams: streams) }
        }
        return TailLine.ascending(sink.lines)
    }

    /// Entries that the feed had no room for, of streams that match: whether their lines pass is not known any more.
    public func dropped(of delivery: TailBatch) -> [(labels: Labels, time: Timestamp)] {
        delivery.dropped.filter { matching.matches($0.labels) }
    }

    /// The number of such entries that are not named. Those of unknown streams count, because they may match.
    public func droppedUnnamed(of delivery: TailBatch) -> Int {
        delivery.droppedUnnamed.reduce(0) { sum, stream in stream.key.map { matching.matches($0) } == false ? sum : sum + stream.value }
    }
}
