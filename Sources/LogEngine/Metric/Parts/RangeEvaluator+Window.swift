import LogModel
import LogQL
import LogScan

/// An instant query that counts over a long window moves its earlier counts: it adds the rows that have entered the window and subtracts
/// those that have left it. Unlike panes of a minute, this takes one state per group, wherever the window ends.
///
/// The rows are gathered on a grid of two points. The pane that their windows share leaves out the last minutes, in which late entries are
/// expected, and is what the next query reuses. The second point is the result.
extension RangeEvaluator {
    private static let movedRangeMin = 6 * 3600 * Timestamp.nanosecondsPerSecond
    private static let unsettledMax = 1800 * Timestamp.nanosecondsPerSecond
    /// At most this share of a window is unsettled.
    private static let unsettledShare: Int64 = 24
    private static let settledPane = 1

    /// The evaluator for the grid of two points; nil if the window is not one to move. It does not depend on the state of the cache, so that
    /// a query needs the same memory with and without it.
    var moving: RangeEvaluator? {
        guard plan.isCacheable, grid.isInstant, aggregation.range >= Self.movedRangeMin, aggregation.countsRows, !aggregation.isAbsence,
            !plan.countsFromIndex, grid.end.saturatingSubtract(aggregation.range) > .min
        else { return nil }
        let unsettled = min(Self.unsettledMax, aggregation.range / Self.unsettledShare)
        return on(StepGrid(start: grid.end - unsettled, step: unsettled, count: 2))
    }

    private var windowStart: Timestamp { grid.end - aggregation.range }

    /// Where the reused counts begin. Expired rows cannot be subtracted, so they leave out those that will expire soon.
    private var settledStart: Timestamp {
        guard let keptSince = context.snapshot.history?.keptSince else { return windowStart }
        let lasting = keptSince.saturatingAdd(aggregation.offset).saturatingAdd(grid.step)
        return lasting < grid.start ? max(windowStart, lasting) : windowStart
    }

    /// Adds the rows of the whole window, and offers their counts to the cache.
    func countAnew(into all: inout RangePartial) async throws(QueryError) {
        try await gather(entryTimes(after: settledStart, through: grid.end), into: &all)
        keepCounts(all, rowsRead: context.statistics.linesProcessed)
        try await gatherExpiring(into: &all)
    }

    private func gatherExpiring(into all: inout RangePartial) async throws(QueryError) {
        if windowStart < settledStart { try await gather(entryTimes(after: windowStart, through: settledStart), into: &all) }
    }

    /// Returns all groups, for which no memory is reserved; nil if the cache has no counts that are worth moving.
    func movedCounts() async throws(QueryError) -> GroupTable? {
        guard context.mayAttempt, let parts = context.parts, let history = context.snapshot.history,
            case .window(let held)? = parts.value(windowQuestion(history)), isUsable(held, history)
        else { return nil }
        return try await context.attempt(bytesMax: parts.workingBytesMax) { () async throws(QueryError) -> GroupTable? in
            var all = RangePartial(table)
            try await gather(entryTimes(after: held.end, through: grid.end), into: &all)
            try all.merge(encoded: held.groups, PaneMapping(target: { $0 == Self.settledPane ? $0 : nil }), context)
            let gone = try await encodedGroups(after: held.start, through: settledStart)
            try all.merge(encoded: gone, PaneMapping(subtracts: true, target: { _ in Self.settledPane }), context)
            keepCounts(all, rowsRead: .max)
            try await gatherExpiring(into: &all)
            context.trace { $0.usedCache = true }
            return all.groups
        }
    }

    private func isUsable(_ held: WindowCounts, _ history: SnapshotHistory) -> Bool {
        let offset = aggregation.offset
        // Moving by half of the window reads as much as counting anew.
        return held.start <= settledStart && settledStart.saturatingSubtract(held.start) < aggregation.range / 3
            && settledStart <= held.end && held.end <= grid.start
            && held.start.saturatingSubtract(offset) >= history.keptSince
            && history.arrivals.oldest(since: held.mark) > held.end.saturatingSubtract(offset)
    }

    private func entryTimes(after start: Timestamp, through end: Timestamp) -> TimeRange {
        var part = aggregation
        part.range = end - start
        return part.times(start: end, end: end)
    }

    private func encodedGroups(after start: Timestamp, through end: Timestamp) async throws(QueryError) -> [UInt8] {
        var part = on(StepGrid(at: end))
        part.plan.resultGrouping = nil
        var all = RangePartial(part.table)
        if start < end { try await part.gather(entryTimes(after: start, through: end), into: &all) }
        var encoded: [UInt8] = []
        all.groups.encode(&encoded)
        return encoded
    }

    /// Offers the counts to the cache.
    private func keepCounts(_ all: RangePartial, rowsRead: Int) {
        guard let parts = context.parts, let history = context.snapshot.history, rowsRead >= parts.rowsMin, all.hasAllGroups,
            context.statistics.warnings.isEmpty, settledStart.saturatingSubtract(aggregation.offset) >= history.keptSince
        else { return }
        var counts = WindowCounts(start: settledStart, end: grid.start, mark: history.mark)
        if all.groups.encode(&counts.groups, bytesMax: parts.valueBytesMax) { parts.offer(.window(counts), for: windowQuestion(history)) }
    }

    private func windowQuestion(_ history: SnapshotHistory) -> KeptParts.Question {
        KeptParts.Question(kind: .window, history, text: cacheKey(range: aggregation.range))
    }
}
