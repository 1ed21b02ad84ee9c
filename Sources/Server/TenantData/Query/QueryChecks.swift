import LogModel
import LogQL
import LokiAPI
import ServerConfig

/// The limits that apply before the engine gets a query; the engine applies the others.
struct QueryChecks: Sendable {
    /// The cost of planning grows faster than the number of stages.
    private static let stagesMax = 1000

    let limits: Config.Limits
    /// For queries that read only internal streams; nil: the same.
    var internalLimits: Config.Limits?

    /// Applies every limit from which the origin is not exempt.
    ///
    /// - Parameters:
    ///   - text: as the client has written it; nil if there is none.
    ///   - range: nil for an instant query, which the lookback restricts without an error.
    /// - Returns: the range that may be read.
    /// - Throws: ``APIError`` 400 for the first limit that the query exceeds.
    func apply(
        to query: Query, text: String?, over range: TimeRange?, entries: Int?, origin: QueryOrigin, trace: QueryTrace?, now: Timestamp
    ) throws(APIError) -> TimeRange? {
        let scoped = applying(to: query)
        if origin != .derived { try checkSize(query, limit: entries) }
        if origin.hasSelectorLimits { try scoped.checkSelectors(query) }
        if origin.canBeBlocked { try checkBlocked(query, text: text ?? query.description, trace: trace) }
        guard var range else { return nil }
        switch origin {
        case .request, .index: range.start = try scoped.start(range, now: now)
        case .openEnded: range.start = max(range.start, min(range.end, scoped.oldest(now: now) ?? .min))
        case .rule, .derived: break
        }
        return range
    }

    /// Returns the checks of the range and the selectors of this query.
    private func applying(to query: Query) -> QueryChecks {
        guard let internalLimits else { return self }
        let selectors = query.logQueries.map(\.matchers)
        let isInternal = !selectors.isEmpty && selectors.allSatisfy { !InternalStream.selected(by: $0).isEmpty }
        return isInternal ? QueryChecks(limits: internalLimits) : self
    }

    /// - Parameter limit: entries asked for, nil where there is no such thing.
    /// - Throws: ``APIError`` 400 for the first limit that the query does not keep.
    private func checkSize(_ query: Query, limit: Int?) throws(APIError) {
        try checkMatchers(query.logQueries.reduce(0) { $0 + $1.matchers.count })
        try Self.checkStages(query)
        switch query {
        case .log:
            if let limit, limits.maxEntriesLimitPerQuery > 0, limit > limits.maxEntriesLimitPerQuery {
                throw APIError.tooManyEntries(limit: limit, max: limits.maxEntriesLimitPerQuery)
            }
        case .metric(let metric):
            for aggregation in metric.rangeAggregations where limits.maxQueryRange > 0 && aggregation.range > limits.maxQueryRange {
                throw APIError(
                    400,
                    "[interval] value exceeds limit: [\(DurationText.prometheus(aggregation.range))] > [\(DurationText.prometheus(limits.maxQueryRange))]"
                )
            }
        }
    }

    static func checkStages(_ query: Query) throws(APIError) {
        let count = query.logQueries.reduce(0) { $0 + $1.stages.count }
        guard count > stagesMax else { return }
        let remedy = #"join similar filters into one regular expression, as in `!~ "a|b"`"#
        throw APIError(400, "the query has \(count) stages, and the maximum is \(stagesMax): \(remedy)")
    }

    /// Applies `required_labels` and `minimum_labels_number`, with Loki's messages.
    private func checkSelectors(_ query: Query) throws(APIError) {
        guard !limits.requiredLabels.isEmpty || limits.minimumLabelsNumber > 0 else { return }
        for names in query.logQueries.map({ $0.matchers.map(\.name) }) {
            let present = names.joined(separator: ", ")
            let missing = limits.requiredLabels.filter { !names.contains($0) }.joined(separator: ", ")
            guard missing.isEmpty else {
                throw APIError(
                    400, "stream selector is missing required matchers [\(missing)], labels present in the query were [\(present)]")
            }
            guard names.count >= limits.minimumLabelsNumber else {
                throw APIError(
                    400,
                    "stream selector has less label matchers than required: (present: [\(present)], number_present: \(names.count), "
                        + "required_number_label_matchers: \(limits.minimumLabelsNumber))")
            }
        }
    }

    /// Applies `blocked_queries`, also to each subquery on its own.
    private func checkBlocked(_ query: Query, text: @autoclosure () -> String, trace: QueryTrace?) throws(APIError) {
        if limits.blockedQueries.isEmpty { return }
        func isBlocked(_ query: Query, text: String) -> Bool {
            limits.blockedQueries.contains { $0.blocks(query, text: text, tagsHeader: trace?.claims.tags) }
        }
        let subqueries = query.logQueries.flatMap(\.stages).compactMap(\.subquery?.query)
        guard isBlocked(query, text: text()) || subqueries.contains(where: { isBlocked(.log($0), text: $0.description) }) else { return }
        trace?.update { $0.isBlocked = true }
        throw APIError(400, "query blocked by policy")
    }

    private func checkMatchers(_ count: Int) throws(APIError) {
        if limits.maxStreamsMatchersPerQuery > 0 && count > limits.maxStreamsMatchersPerQuery {
            throw APIError(
                400, "max streams matchers per query exceeded, matchers-count > limit (\(count) > \(limits.maxStreamsMatchersPerQuery))")
        }
    }

    /// The start of what may be read: not further back than `max_query_lookback`.
    ///
    /// - Throws: ``APIError`` 400 when all of the range is too far back, or what is left is longer than `max_query_length`.
    func start(_ range: TimeRange, now: Timestamp) throws(APIError) -> Timestamp {
        let start = try startAfterLookback(range, now: now)
        let (length, overflow) = range.end.subtractingReportingOverflow(start)
        if limits.maxQueryLength > 0 && (overflow || length > limits.maxQueryLength) {
            throw APIError(
                400,
                "the query time range exceeds the limit (query length: \(DurationText.go(overflow ? .max : length)), limit: \(DurationText.prometheus(limits.maxQueryLength)))"
            )
        }
        return start
    }

    /// What lies before is not read, by `max_query_lookback`; nil is no limit.
    func oldest(now: Timestamp) -> Timestamp? {
        guard limits.maxQueryLookback > 0 else { return nil }
        let (oldest, overflow) = now.subtractingReportingOverflow(limits.maxQueryLookback)
        return overflow ? nil : oldest
    }

    private func startAfterLookback(_ range: TimeRange, now: Timestamp) throws(APIError) -> Timestamp {
        guard let oldest = oldest(now: now) else { return range.start }
        if range.end < oldest {
            throw APIError(
                400,
                "this data is no longer available, it is past now - max_query_lookback (\(DurationText.prometheus(limits.maxQueryLookback)))"
            )
        }
        return max(range.start, oldest)
    }
}
