import LogModel
import LogQL
import LogScan

extension QueryContext {
    /// Runs the scans that the `in` and `distinct` stages of a plan need, and returns the plan that can run.
    ///
    /// - Parameters:
    ///   - time: the whole range of the query.
    ///   - limit: only so many rows will be read, the first in the direction of the query.
    package func resolved(_ plan: PipelinePlan, in time: TimeRange, limit: Int? = nil) async throws(QueryError) -> PipelinePlan {
        guard plan.pending != nil else { return plan }
        let resolved = try plan.given(try await inputs(of: plan.query, in: time, limit: limit))
        trace { $0.plan = resolved }
        return resolved
    }

    private func inputs(of query: LogQuery, in time: TimeRange, limit: Int? = nil) async throws(QueryError) -> StageInputs {
        var inputs = StageInputs()
        for (index, stage) in query.stages.enumerated() {
            if let subquery = stage.subquery {
                inputs.sets.append(try await values(of: subquery, in: time))
            } else if stage.isDistinct {
                let prefix = LogQuery(matchers: query.matchers, stages: Array(query.stages[...index]))
                let endsAtLimit = query.sortKeys == nil && !query.stages[(index + 1)...].contains(where: \.mayDropRows)
                inputs.chosen = try await firstEntries(of: prefix, inputs, in: time, limit: endsAtLimit ? limit : nil)
            }
        }
        return inputs
    }

    private func values(of subquery: Subquery, in time: TimeRange) async throws(QueryError) -> ValueSet {
        var query = subquery.query
        query.stages.append(.distinct([subquery.name]))
        let helper = helper(distributing: query)
        let inputs = try await helper.inputs(of: subquery.query, in: time)
        let found = try await DistinctEvaluator(query, inputs, goal: .values, context: helper).rows(in: time)
        absorb(helper, title: "subquery: \(plural(found.count, "value")) of \(subquery.name)")
        // The set takes less than the table did, whose memory stays reserved.
        return ValueSet(found.keys.texts)
    }

    private func firstEntries(of query: LogQuery, _ inputs: StageInputs, in time: TimeRange, limit: Int?) async throws(QueryError)
        -> ChosenEntries
    {
        let helper = helper(distributing: query)
        let found = try await DistinctEvaluator(query, inputs, goal: .entries(limit: limit), context: helper).rows(in: time)
        absorb(helper, title: "distinct: \(plural(found.count, "combination"))")
        let chosen = ChosenEntries(found.rows.map { ($0.time, $0.id) })
        try reserve(chosen.byteCount - found.reserved)
        return chosen
    }

    /// Adds what a helper has read to this query, and its plan to that of the current pipeline.
    private func absorb(_ helper: QueryContext, title: String) {
        var statistics = helper.statistics
        statistics.linesAfterFilters = 0
        addToTotal(statistics)
        if let done = helper.traces.first { trace { $0.helpers.append((title, done)) } }
    }

    /// Reads whole rows at the places where a scan of a few fields has found the winners of a time slice. Other rows with their timestamps
    /// come too.
    ///
    /// - Parameter read: gets the scan, which of its units are needed, and a context to read it in.
    func rereading<T>(
        _ places: [(time: Timestamp, arrival: Int)], of snapshot: any LogSnapshot, _ plan: PipelinePlan, in slice: TimeRange,
        order: ScanRequest.Order,
        _ read: (any LogScan, _ isNeeded: @escaping @Sendable (Int) -> Bool, QueryContext) async throws(QueryError) -> T
    ) async throws(QueryError) -> T {
        let scan: any LogScan
        do throws(StorageError) {
            scan = try snapshot.scan(plan.request(slice, order: order), .wholeRows(at: places.map(\.time).sorted()))
        } catch { throw failure(error) }
        let arrivals = Set(places.map(\.arrival))
        let helper = helper(distributing: nil)
        let result = try await read(scan, { arrivals.contains(scan.units[$0].arrival) }, helper)
        // The rows were counted by the first scan.
        let second = helper.statistics
        var extra = QueryStatistics()
        (extra.compressedBytesRead, extra.bytesRendered) = (second.compressedBytesRead, second.bytesRendered)
        addToTotal(extra)
        let title = "whole lines of \(plural(places.count, "row")): \(second.bytesRendered) bytes rendered"
        trace { $0.helpers.append((title, PipelineTrace())) }
        return result
    }
}

extension LogQuery {
    func rejectWholeRangeStages(in place: String) throws(QueryError) {
        do throws(SyntaxError) { try checkSingleLines(in: place) } catch { throw QueryError(.badRequest, error.description) }
    }
}

extension Stage {
    /// Parsers drop rows only for a later label filter.
    fileprivate var mayDropRows: Bool {
        switch self {
        case .lineFilter, .labelFilter, .headline, .search, .sort, .distinct, .subquery, .outcomes: true
        case .json, .logfmt, .regexp, .pattern, .unpack, .autoparse, .decolorize, .lineFormat, .labelFormat, .drop, .keep: false
        case .fingerprint, .fingerprintVariant, .elements: false
        }
    }
}
