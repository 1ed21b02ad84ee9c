import LogEngine
import LogModel
import LogQL
import LogScan

extension QueryEngine {
    /// Measures by group.
    public func runStats(
        _ request: StatsRequest, over snapshot: any LogSnapshot, distributor: (any QueryDistributor)? = nil
    ) async throws(QueryError) -> (StatsResult, QueryStatistics) {
        let distributing = distributor.map { (query: Query.log(request.query), by: $0) }
        return try await run(over: snapshot, plain: request.plain, distributing: distributing) { (context) async throws(QueryError) in
            try await StatsEvaluator(request: request, context: context).run()
        }
    }

    /// Traffic, failures and latency by service.
    public func readServices(
        _ request: ServiceRequest, over snapshot: any LogSnapshot
    ) async throws(QueryError) -> ([ServiceHealth], QueryStatistics) {
        try await run(over: snapshot, plain: request.isPlain) { (context) async throws(QueryError) in
            try await ServiceEvaluator(request: request, context: context).run()
        }
    }

    /// New versions and starts of services, the newest first.
    public func findDeployments(
        _ request: ServiceRequest, over snapshot: any LogSnapshot
    ) async throws(QueryError) -> ([Deployment], QueryStatistics) {
        try await run(over: snapshot, plain: request.isPlain) { (context) async throws(QueryError) in
            try await DeploymentFinder(request: request, context: context).run()
        }
    }

    /// Bytes of streams: `.vector`, or `.matrix` with a step.
    public func runVolume(
        _ request: VolumeRequest, over snapshot: any LogSnapshot
    ) async throws(QueryError) -> (QueryResult, QueryStatistics) {
        try await run(over: snapshot, plain: request.plain) { (context) async throws(QueryError) in
            try await VolumeEvaluator(request: request, context: context).run()
        }
    }

    /// What fields the newest lines have, sorted by name.
    public func detectFields(
        _ request: FieldRequest, over snapshot: any LogSnapshot
    ) async throws(QueryError) -> ([DetectedField], QueryStatistics) {
        try await run(over: snapshot, plain: request.plain) { (context) async throws(QueryError) in
            try await FieldEvaluator(request: request, context: context).run()
        }
    }

    /// Patterns of the lines, the most frequent first.
    public func minePatterns(
        _ request: PatternRequest, over snapshot: any LogSnapshot
    ) async throws(QueryError) -> (LinePatterns, QueryStatistics) {
        try await run(over: snapshot, plain: request.plain) { (context) async throws(QueryError) in
            try await PatternEvaluator(request: request, context: context).run()
        }
    }

    /// What distinguishes some lines from a baseline.
    public func findChanges(
        _ request: ChangeRequest, over snapshot: any LogSnapshot
    ) async throws(QueryError) -> (LineChanges, QueryStatistics) {
        try await run(over: snapshot, plain: request.plain) { (context) async throws(QueryError) in
            try await ChangeEvaluator(request: request, context: context).run()
        }
    }
}
