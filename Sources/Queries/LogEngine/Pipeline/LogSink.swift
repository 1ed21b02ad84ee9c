import LogModel
import LogScan
import Synchronization

/// The best entries a log query has found so far, over all workers: units and rows that cannot matter any more are passed over.
final class LogBound: Sendable {
    let isForward: Bool
    private let asked: TimeRange
    /// Some worker has enough entries up to this one.
    private let last: Atomic<Timestamp>

    init(isForward: Bool, in time: TimeRange) {
        (self.isForward, asked) = (isForward, time)
        last = Atomic(isForward ? .max : .min)
    }

    /// Where entries that may still be among the answers lie.
    var time: TimeRange {
        let last = last.load(ordering: .relaxed)
        return isForward
            ? TimeRange(start: asked.start, end: last < asked.end ? last + 1 : asked.end)
            : TimeRange(start: max(asked.start, last), end: asked.end)
    }

    /// Whether an entry at `time` may still be among the answers.
    func allows(_ time: Timestamp) -> Bool { self.time.contains(time) }

    /// A worker holds `limit` entries, the last of them at `time`.
    func tighten(_ time: Timestamp) {
        if isForward { last.min(time, ordering: .relaxed) } else { last.max(time, ordering: .relaxed) }
    }
}

/// Takes the rows of a log query: keeps the first or last `limit` of them.
struct LogSink: RowSink, Sendable {
    struct Entry: Sendable {
        var time: Timestamp
        /// Order among entries of one time: that of arrival.
        var arrival: Int
        var row: Int
        var line: [UInt8]
        /// Index into `labelSets`.
        var labels: Int
        /// An ``EntryID``; 0 until it is asked for.
        var id: UInt64 = 0
        /// A ``SortRank``; empty in a query without `sort`.
        var rank: [UInt8] = []

        /// Its memory.
        var byteCount: Int { line.count + rank.count + LogSink.entryBytes }

        /// Whether it comes before the other in the answer: by rank, then by time in the direction of the query.
        @inline(__always)
        func precedes(_ other: Entry, isForward: Bool) -> Bool {
            if !rank.isEmpty, case let order = SortRank.compare(rank, other.rank), order != 0 { return order < 0 }
            let (own, others) = ((time, arrival, row), (other.time, other.arrival, other.row))
            return isForward ? own < others : others < own
        }
    }

    /// Labels of an entry, apart by where they come from; all in `stream` where nobody wants to know.
    struct LabelSet: Sendable, Hashable {
        var stream: Labels
        var metadata: Labels
        var parsed: Labels

        var byteCount: Int { [stream, metadata, parsed].reduce(0) { $0 + 64 + $1.encoded.count } }
        /// With its place in a sink and in the result.
        var reservedBytes: Int { 256 + 2 * byteCount }
    }

    /// What an entry takes besides its line.
    static let entryBytes = 64

    private let limit: Int
    private let bound: LogBound
    private let context: QueryContext
    /// Whether answers keep apart where labels come from.
    private let categorizes: Bool
    private(set) var entries: [Entry] = []
    private(set) var labelSets: [LabelSet] = []
    private var numbers: [LabelSet: Int] = [:]
    private(set) var passed = 0
    /// Memory that is held for entries and labels.
    private(set) var reserved = 0
    /// The last entry that was kept when there were too many.
    private(set) var last: Entry?
    /// Set by the caller before each block.
    var arrival = 0

    init(limit: Int, bound: LogBound, categorizes: Bool, context: QueryContext) {
        self.categorizes = categorizes
        self.limit = limit
        self.bound = bound
        self.context = context
    }

    mutating func begin(_ batch: LogBatch) {}

    // Rows of a run ascend: read from the wrong end, every one would be better than those before.
    var newestFirst: Bool { !bound.isForward }

    func needs(_ time: Timestamp) -> Bool { bound.allows(time) }

    mutating func take(_ rows: RunRows, _ labels: inout RunLabels, of batch: LogBatch, names: inout RowNames) throws(QueryError) {
        dropUnusedLabels()
        var made = RowLabels()
        // By kind; nil: such rows fail.
        var known: [Int: Int?] = [:]
        try rows.forEach(newestFirst: newestFirst) { (row) throws(QueryError) in
            let time = batch.timestamps[row]
            guard bound.allows(time) else { return }
            let kind = labels.kinds[row]
            let set: Int?
            if let number = known[kind] {
                set = number
            } else {
                set = try labels.make(&made, of: row, in: batch, &names) ? try number(made, &names) : nil
                known[kind] = .some(set)
            }
            guard let set else { return }
            passed += 1
            try add(Entry(time: time, arrival: arrival, row: row, line: Array(batch.lines[batch.lineRange(row)]), labels: set))
        }
    }

    mutating func take(_ row: Int, time: Timestamp, line: RowLine, labels: inout RowLabels, names: inout RowNames) throws(QueryError) {
        passed += 1
        guard bound.allows(time) else { return }
        dropUnusedLabels()
        let set = try number(labels, &names)
        try add(Entry(time: time, arrival: arrival, row: row, line: line.withBytes { [UInt8]($0) }, labels: set, rank: labels.rank))
    }

    private mutating func number(_ labels: RowLabels, _ names: inout RowNames) throws(QueryError) -> Int {
        let set =
            categorizes
            ? LabelSet(
                stream: labels.labels(names, [.stream]), metadata: labels.labels(names, [.metadata]),
                parsed: labels.labels(names, [.parsed]))
            : LabelSet(stream: labels.labels(names, [.stream, .metadata, .parsed]), metadata: Labels(), parsed: Labels())
        if let known = numbers[set] { return known }
        try reserve(set.reservedBytes)
        numbers[set] = labelSets.count
        labelSets.append(set)
        return labelSets.count - 1
    }

    /// Releases the label sets of entries that were cut, once they are the majority.
    private mutating func dropUnusedLabels() {
        guard labelSets.count > 2 * entries.count + 256 else { return }
        let old = exchange(&labelSets, with: [])
        numbers = [:]
        for index in entries.indices {
            let set = old[entries[index].labels]
            if numbers[set] == nil {
                numbers[set] = labelSets.count
                labelSets.append(set)
            }
            entries[index].labels = numbers[set] ?? 0
        }
        let freed = old.reduce(0) { $0 + $1.reservedBytes } - labelSets.reduce(0) { $0 + $1.reservedBytes }
        context.release(freed)
        reserved -= freed
    }

    private mutating func add(_ entry: Entry) throws(QueryError) {
        try reserve(entry.byteCount)
        entries.append(entry)
        // The first time as soon as there are enough: until then nobody can pass over anything.
        if entries.count >= limit + (last != nil ? max(16, limit / 4) : 0) { cut() }
    }

    /// Sets the IDs of the entries that the current block has added.
    mutating func identifyEntries(of batch: LogBatch, streams: StreamList) {
        for index in entries.indices where entries[index].id == 0 {
            entries[index].id = EntryID.of(row: entries[index].row, in: batch, streams: streams)
        }
    }

    private mutating func reserve(_ bytes: Int) throws(QueryError) {
        try context.reserve(bytes)
        reserved += bytes
    }

    /// Keeps the best `limit`, in order.
    mutating func cut() {
        let isForward = bound.isForward
        entries.sort { $0.precedes($1, isForward: isForward) }
        guard entries.count >= limit else { return }
        last = entries[limit - 1]
        let freed = entries[limit...].reduce(0) { $0 + $1.byteCount }
        context.release(freed)
        reserved -= freed
        entries.removeLast(entries.count - limit)
        if entries[limit - 1].rank.isEmpty { bound.tighten(entries[limit - 1].time) }
    }
}
