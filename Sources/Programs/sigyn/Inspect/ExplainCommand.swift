import ArgumentParser
import LogEngine
import LogModel
import LogQL
import ServerConfig
import ServerSupport
import StoreAdmin
import StoreTools

/// `sigyn inspect explain QUERY`: runs the query as the server would, and prints its plan with what each step has pruned.
struct ExplainCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "explain", abstract: "Run a query on the segments and print its plan, with what each step has pruned.",
        discussion: "The server may keep running, but its unflushed entries are not included: use `logq query --explain` for those.")

    @Argument(help: "A LogQL query.") var query: String
    @OptionGroup var options: StoreOptions
    @Option(help: "Tenant ID.") var tenant = "fake"
    @Option(help: "Start of the time range, in Unix nanoseconds. Without it, a metric query is an instant query at --to.") var from: Int64?
    @Option(help: "End of the time range (exclusive for a log query), in Unix nanoseconds.") var to: Int64?
    @Option(help: "Maximum entries of a log query.") var limit = 1000

    func run() async throws {
        let parsed = try Query(parsing: query)
        let admin = try StoreAdmin(options.load().config)
        let snapshot = Inspector.snapshot(try admin.catalog(), objects: admin.objects, tenant: tenant)
        var limits = QueryLimits()
        (limits.series, limits.timeout) = (0, 0)
        let (_, statistics) = try await QueryEngine(threads: 1, limits: limits).run(try plan(parsed), over: snapshot, explains: true)
        for line in statistics.explanation { print(line) }
    }

    private func plan(_ query: Query) throws(QueryError) -> QueryPlan {
        switch query {
        case .log(let log):
            return try QueryPlan(LogQueryRequest(query: log, time: TimeRange(start: from ?? .min, end: to ?? .max), limit: limit))
        case .metric(let metric):
            let end = to ?? WallClock.system.now()
            guard let from else { return try QueryPlan(InstantQueryRequest(query: metric, time: end)) }
            let step = max(1, end.saturatingSubtract(from) / 250 / .nanosecondsPerSecond) * .nanosecondsPerSecond
            return try QueryPlan(MetricQueryRequest(query: metric, start: from, end: end, step: step))
        }
    }
}
