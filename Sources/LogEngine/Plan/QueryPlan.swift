import LogModel
import LogQL
import LogStorage

/// A compiled and optimized query. Admission estimates it, ``QueryEngine/run(_:over:explains:)`` executes it, and `explain` prints it.
///
///     let plan = try QueryPlan(LogQueryRequest(query: query, time: time))
///     let (result, statistics) = try await engine.run(plan, over: snapshot)
public struct QueryPlan: Sendable {
    enum Root: Sendable {
        case log(LogQueryRequest, PipelinePlan)
        case range(MetricPlan, StepGrid)
        case instant(MetricPlan, StepGrid)
    }

    let root: Root
    let passes: Set<PlanPass>

    /// - Parameter passes: by default all, or none for a plain request.
    /// - Throws: `.badRequest` for a query that does not compile.
    public init(_ request: LogQueryRequest, passes: Set<PlanPass>? = nil) throws(QueryError) {
        self.passes = passes ?? PlanPass.passes(plain: request.plain)
        root = .log(request, try PipelinePlan(request, passes: self.passes))
    }

    public init(_ request: MetricQueryRequest, passes: Set<PlanPass>? = nil) throws(QueryError) {
        guard let grid = StepGrid(start: request.start, end: request.end, step: request.step) else {
            throw QueryError(
                .badRequest, "exceeded maximum resolution of 11,000 points per time series. Try increasing the value of the step parameter")
        }
        self.passes = passes ?? PlanPass.passes(plain: request.plain)
        root = .range(try MetricPlan(request.query, passes: self.passes), grid)
    }

    public init(_ request: InstantQueryRequest, passes: Set<PlanPass>? = nil) throws(QueryError) {
        self.passes = passes ?? PlanPass.passes(plain: request.plain)
        root = .instant(try MetricPlan(request.query, passes: self.passes), StepGrid(at: request.time))
    }

    /// Returns the raw bytes of the blocks that the plan would read. It blocks where segment directories are not in memory.
    ///
    /// - Parameter workers: each reads a block before the limit can be known to be reached.
    public func estimatedBytes(in snapshot: any LogSnapshot, workers: Int) throws(StorageError) -> Int {
        switch root {
        case .log(let request, let pipeline):
            let limit = pipeline.keepsAllRows && request.endsAtLimit ? request.limit : .max
            var (rows, bytes) = (0, 0)
            for (number, unit) in try snapshot.scan(pipeline.request(request.time, order: request.order), pipeline.leeway).units
                .enumerated()
            {
                if rows >= limit && number >= workers { break }
                (rows, bytes) = (rows + unit.rows, bytes &+ unit.bytes)
            }
            return bytes
        case .range(let plan, let grid), .instant(let plan, let grid):
            var bytes = 0
            for range in plan.ranges {
                let request = range.pipeline.request(range.aggregation.times(start: grid.start, end: grid.end))
                for unit in try snapshot.scan(request, range.pipeline.leeway).units { bytes &+= unit.bytes }
            }
            return bytes
        }
    }
}

extension PipelinePlan {
    init(_ request: LogQueryRequest, passes: Set<PlanPass>) throws(QueryError) {
        try self.init(request.query, for: Demand(limit: request.limit), passes: passes)
    }
}

extension LogQueryRequest {
    var order: ScanRequest.Order { direction == .forward ? .oldestFirst : .newestFirst }
}
