import LineReading
import LogEngine
import LogModel
import LogScan
import SigynAPI

extension EffectReport {
    private static let examplesMax = 5
    private static let exampleBytesMax = 4096

    /// Tries the rewrite day by day, the newest first, until the deadline. Blocks.
    public init(
        of rewrite: Rewrite, on snapshot: any LogSnapshot, deadline: ContinuousClock.Instant
    ) throws {
        self.init()
        for day in snapshot.days(in: rewrite.time) {
            for (index, filter) in rewrite.filters.enumerated() where complete {
                let earlier = Array(rewrite.filters[..<index])
                try filter.forEachEntries(in: snapshot, within: day) { entries in
                    try Budget.forOneBlock {
                        try add(try entries.without(earlier) ?? entries, rewrite)
                    }
                    complete = ContinuousClock.now < deadline
                    return complete
                }
            }
        }
    }

    private mutating func add(_ before: PushedEntries, _ rewrite: Rewrite) throws {
        if before.isEmpty { return }
        var after = before
        let changes = try rewrite.apply(to: &after, tag: RedactionTag(key: [0]))
        removedLines += changes.removed.count
        maskedLines += changes.masked.count
        savedBytes += before.byteCount - after.byteCount
        for row in changes.masked.sorted().prefix(Self.examplesMax) {
            addExample(
                row - changes.removed.count { $0 < row }, of: after.columns, change: "masked")
        }
        for row in changes.removed.prefix(Self.examplesMax) {
            addExample(row, of: before.columns, change: "removed")
        }
    }

    private mutating func addExample(_ row: Int, of columns: EntryColumns, change: String) {
        guard examples.count(where: { $0.change == change }) < Self.examplesMax else { return }
        let whole = String(decoding: columns.lines[columns.lineRange(row)], as: UTF8.self)
        var example = Example()
        example.timestamp = WireTime(columns.timestamps[row])
        example.change = change
        example.line = ShortEntry.text(of: whole, bytesMax: Self.exampleBytesMax)
        examples.append(example)
    }
}

extension LogSnapshot {
    /// Cuts a range at the start of each day that has segments, the newest part first.
    public func days(in time: TimeRange) -> [TimeRange] {
        let starts = extents(in: time).map { UTCDay.start(UTCDay.number($0.first)) }
        let bounds = Set(starts.filter(time.contains) + [time.start, time.end]).sorted(by: >)
        return zip(bounds, bounds.dropFirst()).map { TimeRange(start: $1, end: $0) }
    }
}

extension Budget {
    /// Runs rules on one block of a long scan. They reserve memory until their budget ends, as for a
    /// push, so each block needs a budget of its own.
    public static func forOneBlock<T>(_ body: () throws -> T) throws -> T {
        try check()
        let budget = Budget(timeout: current?.nanosecondsLeft.map { max(1, $0) } ?? 0)
        return try $current.withValue(budget, operation: body)
    }
}
