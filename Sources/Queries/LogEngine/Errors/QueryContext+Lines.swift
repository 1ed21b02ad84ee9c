import LineReading
import LogModel
import LogScan

extension QueryContext {
    private static let concurrentQueriesMax = 8
    /// The share of the query's memory that each of them needs.
    private static let concurrentQueryBytes = 32 << 20

    /// Runs a further log query, and visits its entries with categorized labels. Those of one
    /// timestamp have the order of an export.
    ///
    /// - Parameter times: ascending; entries of other times may be left out.
    func forEachLine(
        of request: LogQueryRequest, at times: [Timestamp]? = nil, _ body: (TailLine) -> Void
    ) async throws(QueryError) {
        let reserved = budget.memory.bytes
        for line in try await lines(of: request, at: times).get() { body(line) }
        budget.memory.settle(at: reserved)
    }

    /// Runs several log queries at a time, so that they wait for a bucket together.
    package func forEachResult(
        of requests: [LogQueryRequest], _ body: (_ request: Int, [TailLine]) -> Void
    ) async throws(QueryError) {
        typealias Outcome = (request: Int, lines: Result<[TailLine], QueryError>)
        let bytesMax = Self.concurrentQueriesMax * Self.concurrentQueryBytes
        let width = max(1, budget.memoryShare(1, atMost: bytesMax) / Self.concurrentQueryBytes)
        let reserved = budget.memory.bytes
        for start in stride(from: 0, to: requests.count, by: width) {
            let outcomes = await withTaskGroup(of: Outcome.self) { group in
                for number in requests.indices.dropFirst(start).prefix(width) {
                    group.addTask { (number, await self.lines(of: requests[number], at: nil)) }
                }
                var all: [Outcome] = []
                for await outcome in group { all.append(outcome) }
                return all
            }
            for (number, lines) in outcomes { body(number, try lines.get()) }
            budget.memory.settle(at: reserved)
        }
    }

    /// The caller releases their memory.
    private func lines(
        of request: LogQueryRequest, at times: [Timestamp]?
    ) async -> Result<[TailLine], QueryError> {
        var request = request
        request.categorizeLabels = true
        var page = PageRequest(request)
        page.patience = .seconds(Int32.max)
        let helper = helper(distributing: nil)
        do throws(QueryError) {
            var plan = try PipelinePlan(page.log, passes: passes)
            plan.scanHints.times = times
            let found = try await PageEvaluator(request: page, plan: plan, context: helper).run()
            addToTotal(helper.statistics)
            return .success(found.lines)
        } catch { return .failure(error) }
    }
}

extension TailLine {
    /// Its headline and its exception.
    public var summary: EntrySummary {
        let metadata = entry.structuredMetadata.pairs.map { ($0.name, $0.value) }
        return EntrySummary(
            String(decoding: entry.line, as: UTF8.self), metadata: Dictionary(metadata) { $1 })
    }

    /// Returns a label of any category, unless it is empty.
    package func value(of name: String) -> String? {
        let value = labels[name] ?? entry.structuredMetadata[name] ?? entry.parsed[name]
        return value == "" ? nil : value
    }
}
