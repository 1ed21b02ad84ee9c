import LogModel
import Synchronization

/// The last row that a sorted query still keeps, over all workers: a row that comes after it cannot be in the answer.
final class SortCutoff: Sendable {
    private let isForward: Bool
    private let entry = Mutex<LogSink.Entry?>(nil)

    init(isForward: Bool) { self.isForward = isForward }

    /// Nil until some worker has enough rows.
    var last: LogSink.Entry? { entry.withLock { $0 } }

    /// A worker has enough rows, the last of which is this one.
    func tighten(_ last: LogSink.Entry) {
        entry.withLock { entry in
            if entry.map({ last.precedes($0, isForward: isForward) }) != false { entry = last }
        }
    }
}

/// Takes the rows of a sorted query, and hands those that reach the cutoff to a ``LogSink``.
struct SortSink: RowSink {
    var best: LogSink
    private(set) var passed = 0
    private let cutoff: SortCutoff
    /// Otherwise entries get only their place and rank.
    private let keepsLines: Bool
    /// The cutoff as this worker knows it.
    private var last: LogSink.Entry?
    /// By kind of row, the number of its rank; none if such rows fail or rank after the cutoff.
    private var kinds = KindTally()

    init(_ best: LogSink, cutoff: SortCutoff, keepsLines: Bool) { (self.best, self.cutoff, self.keepsLines) = (best, cutoff, keepsLines) }

    var newestFirst: Bool { best.newestFirst }

    mutating func begin(_ batch: LogBatch) { last = cutoff.last }

    /// Tells the other workers the cutoff.
    func endBlock() { if let last = best.last { cutoff.tighten(last) } }

    mutating func take(_ rows: RunRows, _ labels: inout RunLabels, of batch: LogBatch, names: inout RowNames) throws(QueryError) {
        kinds.begin(labels.kinds)
        var made = RowLabels()
        var ranks: [[UInt8]] = []
        try rows.forEach(newestFirst: newestFirst) { (row) throws(QueryError) in
            let kind = labels.kinds[row]
            if !kinds.knows(kind) {
                let passes = try labels.make(&made, of: row, in: batch, &names)
                if passes { ranks.append(order(of: made.rank) > 0 ? [] : made.rank) }
                kinds.learn(kind, passes ? (ranks.count - 1, 0) : nil)
            }
            guard let number = kinds.slots[kind].series else { return }
            passed += 1
            guard !ranks[number].isEmpty, reaches(ranks[number], batch.timestamps[row]) else { return }
            guard keepsLines else { return try keepPlace(row, time: batch.timestamps[row], rank: ranks[number], &names) }
            _ = try labels.make(&made, of: row, in: batch, &names)
            try batch.lines.withBytes { (lines) throws(QueryError) in
                var line = RowLine()
                line.reset(UnsafeRawBufferPointer(rebasing: lines[batch.lineRange(row)]))
                try keep(row, time: batch.timestamps[row], line: line, labels: &made, &names)
            }
        }
    }

    mutating func take(_ row: Int, time: Timestamp, line: RowLine, labels: inout RowLabels, names: inout RowNames) throws(QueryError) {
        passed += 1
        guard reaches(labels.rank, time) else { return }
        guard keepsLines else { return try keepPlace(row, time: time, rank: labels.rank, &names) }
        try keep(row, time: time, line: line, labels: &labels, &names)
    }

    /// Above 0 if the rank comes after that of the cutoff.
    private func order(of rank: [UInt8]) -> Int { last.map { SortRank.compare(rank, $0.rank) } ?? -1 }

    private func reaches(_ rank: [UInt8], _ time: Timestamp) -> Bool {
        let order = order(of: rank)
        guard order == 0, let last = last?.time else { return order < 0 }
        return newestFirst ? time >= last : time <= last
    }

    private mutating func keepPlace(_ row: Int, time: Timestamp, rank: [UInt8], _ names: inout RowNames) throws(QueryError) {
        var bare = RowLabels()
        bare.rank = rank
        try keep(row, time: time, line: RowLine(), labels: &bare, &names)
    }

    private mutating func keep(_ row: Int, time: Timestamp, line: RowLine, labels: inout RowLabels, _ names: inout RowNames)
        throws(QueryError)
    {
        try best.take(row, time: time, line: line, labels: &labels, names: &names)
        if let own = best.last, reaches(own.rank, own.time) { last = own }
    }
}
