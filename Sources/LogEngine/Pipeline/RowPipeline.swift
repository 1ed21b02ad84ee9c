import LogModel
import LogQL
import LogStorage

/// The stages of a query for one worker: leading line filters run on whole blocks, what follows row by row.
struct RowPipeline {
    private let blockFilters: [LineFilterStage]
    private var stages: RowStages
    /// Whether stages may tell rows apart that have the same labels.
    private let readsEntries: Bool
    private var workSinceCheck = 0
    var names: RowNames
    private let nameMemory = Budget.reservation()
    /// The first names are part of a worker's own memory.
    private var namesReserved = 64 << 10
    private var line = RowLine()
    private var labels = RowLabels()
    /// By the number of a stream: what its rows begin with that have no metadata.
    private var bases: [(stream: Labels, base: RowLabels.Base)?] = []

    private let baseMemory = Reservation(in: MemoryPool(limit: Self.baseBytesMax, parent: Budget.current?.overhead))

    /// Of so many streams it is kept.
    private static let basesMost = 1 << 14
    private static var baseBytesMax: Int { Budget.current?.overhead.root.share(1.0 / 64, atMost: 16 << 20) ?? 16 << 20 }

    /// Work between two looks at the clock: rows, and KiB of their lines.
    private static let workPerCheck = 256

    init(_ stages: [Stage], plain: Bool) throws(QueryError) { self.init(try CompiledStages(stages, plain: plain)) }

    init(_ compiled: CompiledStages) {
        (blockFilters, names, readsEntries) = (compiled.blockFilters, compiled.names, compiled.readsEntries)
        stages = RowStages(Budget.current)
        stages.all = compiled.rowStages
    }

    /// Whether the stages look at the lines of all rows that count. Counting rows needs none, and those of leading line filters are a matter
    /// between these and storage.
    static func needsLines(_ stages: [Stage], plain: Bool) -> Bool {
        let ordered = StageOrder.lineFiltersFirst(stages)
        let leading = plain || LineConditions.make(stages).isEmpty ? 0 : StageOrder.leadingLineFilters(stages).count
        return ordered.dropFirst(leading).contains(where: \.readsEntry)
    }

    /// Hands the rows of a block that pass to the sink.
    mutating func run<Sink: RowSink>(_ batch: LogBatch, streams: StreamList, into sink: inout Sink) throws(QueryError) {
        let rows = passingBlockFilters(batch)
        try stages.budget?.checkQuery()
        // Where no stage tells rows apart that have the same metadata, or where lines that repeat came once.
        let isByKind = !batch.lineCodes.isEmpty || stages.all.isEmpty || !readsEntries
        let kinds = isByKind ? RowKinds(batch) : nil
        var next = 0
        sink.begin(batch)
        for run in batch.runs {
            let rowsOfRun: RunRows
            if let rows {
                while next < rows.count && rows[next] < run.rows.lowerBound { next += 1 }
                let start = next
                while next < rows.count && rows[next] < run.rows.upperBound { next += 1 }
                if start == next { continue }
                rowsOfRun = .listed(rows[start..<next])
            } else {
                rowsOfRun = .all(run.rows)
            }
            let stream = streams[run.stream]
            let base = base(of: run.stream, stream, count: streams.count)
            if let kinds {
                var labels = RunLabels(stream, base, kinds)
                swap(&labels.stages, &stages)
                defer { swap(&labels.stages, &stages) }
                try sink.take(rowsOfRun, &labels, of: batch, names: &names)
                names.table.trim()
                try reserveNames()
            } else {
                try runRows(rowsOfRun, stream, base, batch, &sink)
            }
        }
    }

    /// Rows that pass the leading line filters, of those that count; nil: all rows.
    private func passingBlockFilters(_ batch: LogBatch) -> [UInt32]? {
        var rows = batch.selection
        switch batch.openRows {
        case .untested: for filter in blockFilters { rows = filter.rows(batch, of: rows) }
        case .all: for filter in blockFilters where !filter.isExact { rows = filter.judged(batch, of: rows) }
        case .listed(let open):
            var passing = open
            for filter in blockFilters where !filter.isExact { passing = filter.judged(batch, of: passing) }
            if passing.count < open.count {
                rows = RowLists.difference(rows, RowLists.difference(open, passing, count: batch.count), count: batch.count)
            }
        case .none: break
        }
        return rows
    }

    private mutating func base(of number: Int, _ stream: Labels, count: Int) -> RowLabels.Base {
        // A tail numbers its streams anew with every batch.
        if number < bases.count, let known = bases[number], known.stream == stream { return known.base }
        let made = RowLabels.base(stream: stream, metadata: [], names: &names)
        guard number < Self.basesMost, baseMemory.reserveIfPossible(3 * stream.memoryBytes + 200) else { return made }
        if number >= bases.count { bases += repeatElement(nil, count: min(Self.basesMost, count) - bases.count) }
        if let old = bases[number] { baseMemory.release(3 * old.stream.memoryBytes + 200) }
        bases[number] = (stream, made)
        return made
    }

    /// - Parameter plain: what rows of the stream begin with that have no metadata.
    private mutating func runRows<Sink: RowSink>(
        _ rows: RunRows, _ stream: Labels, _ plain: RowLabels.Base, _ batch: LogBatch, _ sink: inout Sink
    ) throws(QueryError) {
        var bases: [Int: RowLabels.Base] = [:]
        var (base, baseCode) = (RowLabels.Base(), -1)
        var failure: QueryError?
        batch.lines.withUnsafeBytes { lines in
            do throws(QueryError) {
                try rows.forEach(newestFirst: sink.newestFirst) { (row) throws(QueryError) in
                    guard sink.needs(batch.timestamps[row]) else { return }
                    let code = batch.metadataCode(row)
                    if code != baseCode {
                        if bases.count > 4096 { bases.removeAll(keepingCapacity: true) }
                        let metadata = batch.metadataSets[code]
                        base = metadata.isEmpty ? plain : bases[code] ?? RowLabels.base(stream: stream, metadata: metadata, names: &names)
                        if !metadata.isEmpty { bases[code] = base }
                        baseCode = code
                    }
                    labels.reset(base)
                    line.reset(
                        batch.lineEnds.isEmpty
                            ? UnsafeRawBufferPointer(start: nil, count: 0) : UnsafeRawBufferPointer(rebasing: lines[batch.lineRange(row)]))
                    workSinceCheck += (1 + line.count >> 10) * (1 + stages.all.count >> 3)
                    if workSinceCheck > Self.workPerCheck {
                        workSinceCheck = 0
                        try stages.budget?.checkQuery()
                        try reserveNames()
                    }
                    guard try stages.run(&line, &labels, &names, time: batch.timestamps[row]) else { return }
                    try sink.take(row, time: batch.timestamps[row], line: line, labels: &labels, names: &names)
                }
            } catch { failure = error }
        }
        if let failure { throw failure }
        names.table.trim()
        try reserveNames()
    }

    /// Names are counted as they accumulate, a step ahead.
    private mutating func reserveNames() throws(QueryError) {
        guard names.table.memoryBytes > namesReserved else { return }
        let bytes = names.table.memoryBytes - namesReserved + (64 << 10)
        try QueryError.underBudget { [nameMemory] () throws(BudgetError) in try nameMemory.reserve(bytes) }
        namesReserved += bytes
    }
}

/// What takes the rows that pass a pipeline.
protocol RowSink {
    /// Whether the sink is better served with the last rows of a run first.
    var newestFirst: Bool { get }

    /// Whether a row of this time may still matter: asked before the stages run.
    func needs(_ time: Timestamp) -> Bool

    /// A block begins.
    mutating func begin(_ batch: LogBatch)

    /// Rows of one stream, ascending by time, with lines as they are stored: those pass whose kind has labels.
    mutating func take(_ rows: RunRows, _ labels: inout RunLabels, of batch: LogBatch, names: inout RowNames) throws(QueryError)

    /// A row with the labels and the line that the stages have made.
    mutating func take(_ row: Int, time: Timestamp, line: RowLine, labels: inout RowLabels, names: inout RowNames) throws(QueryError)
}

extension RowSink {
    var newestFirst: Bool { false }

    func needs(_ time: Timestamp) -> Bool { true }
}
