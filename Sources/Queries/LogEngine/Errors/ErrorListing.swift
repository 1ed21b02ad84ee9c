import LogModel
import LogQL
import LogScan

/// One page of the groups of errors among the lines of a query.
public struct ErrorListing: Sendable {
    public enum Filter: String, CaseIterable, Sendable {
        case all, open, returned, new, known, resolved, muted

        func includes(_ row: ErrorRow) -> Bool {
            switch self {
            case .all: true
            case .muted: row.isMuted
            case .open: !row.isMuted && row.state != .resolved
            case .returned, .new, .known, .resolved: !row.isMuted && row.state.rawValue == rawValue
            }
        }
    }

    public enum Order: String, CaseIterable, Sendable {
        case state, priority, last, first, count

        /// - Parameter end: of the range, or the present if that is earlier.
        func sorted(_ rows: [ErrorRow], at end: Timestamp = .max) -> [ErrorRow] {
            let orders = rows.map { (urgency($0, at: end), rank($0), relevance($0), $0.count) }
            let sorted = rows.indices.sorted {
                orders[$0] == orders[$1] ? rows[$0].key < rows[$1].key : orders[$0] > orders[$1]
            }
            return sorted.map { rows[$0] }
        }

        /// Open errors that still occur come first, and those from before the range last.
        private func urgency(_ row: ErrorRow, at end: Timestamp) -> Int {
            guard self == .priority, Filter.open.includes(row) else { return 0 }
            return row.count == 0 ? 1 : row.isOngoing(at: end) ? 3 : 2
        }

        /// An exception names a cause, and a status only a symptom. Of two causes, the one with a
        /// frame comes first, unless the other is a hundred times as frequent.
        private func relevance(_ row: ErrorRow) -> Int {
            guard self == .priority, !row.isStatus else { return 0 }
            return (1 + row.count) * (row.namesFrame ? 100 : 1)
        }

        /// The highest comes first.
        private func rank(_ row: ErrorRow) -> Int64 {
            switch self {
            case .state, .priority:
                row.isMuted ? .min : -Int64(ErrorRow.State.allCases.firstIndex(of: row.state) ?? 0)
            case .last: row.inRange.last
            case .first: row.span.first
            case .count: 0
            }
        }
    }

    /// How far before its range a list looks for errors that are still open.
    private static let earlierDays: Int64 = 30

    public let groups: [ErrorRow]
    /// On all pages, for each filter.
    public private(set) var counts: [Filter: Int] = [:]
    /// Those with errors on any page and in any state, sorted.
    public let services: [String]

    /// - Parameter includesEarlier: adds the groups that occurred only before the range, unless
    ///   the query has stages. Their count is 0.
    public init(
        of lines: LogQueryRequest, filter: Filter, order: Order, page: Range<Int>,
        includesEarlier: Bool = false, _ triage: ErrorTriage
    ) async throws(QueryError) {
        let all = try await Self.rows(of: lines, includesEarlier: includesEarlier, triage)
        let end = min(lines.time.end, triage.scope.now)
        let sorted = order.sorted(all.filter(filter.includes), at: end)
        services = Set(all.map(\.key.service)).sorted()
        groups = try await triage.withExamples(
            sorted[page.clamped(to: sorted.indices)], matching: lines.query.matchers)
        for filter in Filter.allCases { counts[filter] = all.count(where: filter.includes) }
    }

    /// Returns all groups with their states, but without examples.
    public static func rows(
        of lines: LogQueryRequest, includesEarlier: Bool, _ triage: ErrorTriage
    ) async throws(QueryError) -> [ErrorRow] {
        var tally = ErrorTally(resolutions: triage.resolutions, context: triage.context)
        var earlier = tally
        try await tally.count(lines.query, in: lines.time)
        if includesEarlier && lines.query.stages.isEmpty {
            try await addErrors(before: lines, to: &earlier, oldest: triage.scope.oldest)
            tally.fold(with: Array(earlier.rows.keys))
            earlier.fold(with: Array(tally.rows.keys))
            let others = earlier.rows.values.filter { tally.rows[$0.key] == nil }
            return try await triage.assessed(
                Array(tally.rows.values) + others.map(\.outsideRange), at: lines.time.end)
        }
        tally.fold()
        let rows = try await triage.assessed(Array(tally.rows.values), at: lines.time.end)

        // In a short range, the few members of a slow flood would all look new.
        let start = triage.recentTime(before: lines.time.end).start
        let services = rows.filter { $0.state == .new && $0.span.first >= start }.map(\.key.service)
        guard !services.isEmpty, start < lines.time.start else { return rows }
        let query = LogQuery(matchers: lines.query.matchers + [Matcher(services: services)])
        try await earlier.count(query, in: TimeRange(start: start, end: lines.time.start))
        tally.fold(with: Array(earlier.rows.keys))
        if rows.allSatisfy({ tally.rows[$0.key] != nil }) { return rows }
        return try await triage.assessed(Array(tally.rows.values), at: lines.time.end)
    }

    /// Adds the groups of the days before a range. Their counts are arbitrary, and so are the times
    /// of those that also occur in the range.
    private static func addErrors(
        before lines: LogQueryRequest, to tally: inout ErrorTally, oldest: Timestamp
    ) async throws(QueryError) {
        let day = UTCDay.number(lines.time.start)
        let start = max(oldest, UTCDay.start(day - earlierDays))
        let midnight = max(start, UTCDay.start(day))
        let end = UTCDay.end(day) <= lines.time.end ? UTCDay.end(day) : midnight
        let summarized = try tally.addSummaries(
            matching: lines.query.matchers, in: TimeRange(start: start, end: end))
        // Whole days stay the same while the range moves, so their counts stay cached.
        for time in TimeRange(start: start, end: midnight).gaps(between: summarized) {
            try await tally.count(lines.query, in: time, as: "before \(time.end)")
        }
        for time in TimeRange(start: midnight, end: lines.time.start).gaps(between: summarized) {
            try await tally.count(lines.query, in: time, as: "earlier hours")
        }
    }
}
