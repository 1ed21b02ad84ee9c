import Glibc
import LineReading
import LogAnalysis
import LogEngine
import LogModel
import LogQL
import LokiAPI

/// A query over the lines of stdin, run by the engine that servers run.
///
/// Lines are of one stream; its labels are the `=` conditions of the selector, which selects nothing. Log queries print as they read,
/// in the order of the lines; metric queries read everything, as if all lines were of this moment, and answer at it.
package struct LocalQuery {
    /// Metric queries, `sort`, `distinct` and `in` hold all of the text.
    static let textBytesMax = 2 << 30
    private static let levelName = "detected_level"

    private let query: Query
    private let labels: Labels
    /// Only then do the lines get the level that a server would detect.
    private let readsLevels: Bool

    /// - Throws: ``CommandFailure`` with the message of a parser.
    package init(_ text: String, showsLevels: Bool) throws(CommandFailure) {
        do throws(SyntaxError) {
            query = try Query(parsing: text, impliedSelector: [Matcher("source", .equal, "stdin")])
        } catch {
            throw CommandFailure(sentence: "\(error)")
        }
        readsLevels = showsLevels || text.contains(Self.levelName) || query.testsErrors
        var pairs: [Label] = []
        for matcher in Self.matchers(query) where matcher.operation == .equal && !matcher.value.isEmpty {
            pairs.append(Label(matcher.name, matcher.value))
        }
        labels = Labels(pairs)
    }

    /// The conditions of the first selector.
    private static func matchers(_ query: Query) -> [Matcher] {
        switch query {
        case .log(let log): log.matchers
        case .metric(let metric): metric.rangeAggregations.first?.log.matchers ?? []
        }
    }

    /// - Parameter limit: most lines to print; nil for all.
    package func run(_ printer: inout ResultPrinter, limit: Int?) throws(CommandFailure) {
        let engine = QueryEngine(threads: 1, limits: Self.limits)
        let now = WallClock.system.now()
        switch query {
        case .log(let log) where log.wholeRangeStage != nil:
            let snapshot = try readAll(at: now)
            let most = min(limit ?? .max, snapshot.count)
            guard most > 0 else { return }
            let request = LogQueryRequest(query: log, time: snapshot.time, limit: most, direction: .forward)
            let result = try answer { () async throws(QueryError) in try await engine.runLog(request, over: snapshot).0 }
            if case .streams(let runs) = result, log.sortKeys != nil { return try printer.print(LogRow.inOrder(runs)) }
            try printer.print(result)
        case .log(let log):
            var read = 0
            try LineInput.read { (text) throws(CommandFailure) -> Bool in
                var snapshot = emptySnapshot(at: now + Int64(read))
                snapshot.append(lines: text)
                read += snapshot.count
                let most = min(limit.map { $0 - printer.count } ?? .max, snapshot.count)
                let request = LogQueryRequest(query: log, time: snapshot.time, limit: most, direction: .forward)
                try printer.print(
                    try answer { [snapshot] () async throws(QueryError) in try await engine.runLog(request, over: snapshot).0 })
                printer.out.flush()
                return printer.count < limit ?? .max
            }
        case .metric(let metric):
            let snapshot = try readAll(at: now)
            let request = InstantQueryRequest(query: metric, time: snapshot.time.end)
            try printer.print(
                try answer { [snapshot] () async throws(QueryError) in try await engine.runInstant(request, over: snapshot).0 })
        }
    }

    /// Aggregates the lines of a log query.
    package func stats(_ clause: StatsClause) throws(CommandFailure) -> (result: StatsResult, warnings: [String]) {
        guard case .log(let log) = query else { throw CommandFailure(sentence: "invalid query: expected a log query before `| stats`") }
        if clause.isOverTime { throw CommandFailure(sentence: "cannot use time() with --stdin, whose lines have no times: remove it") }
        if clause.offsets != [0] {
            throw CommandFailure(sentence: "cannot compare with an earlier range: the lines of --stdin have no times")
        }
        let engine = QueryEngine(threads: 1, limits: Self.limits)
        let snapshot = try readAll(at: WallClock.system.now())
        return try answer { () async throws(QueryError) in
            let request = try StatsRequest(log, clause: clause, time: snapshot.time, step: nil, plain: false)
            let (result, statistics) = try await engine.runStats(request, over: snapshot)
            return (result, Set(statistics.warnings).sorted())
        }
    }

    private func emptySnapshot(at start: Timestamp) -> LineSnapshot {
        guard readsLevels else { return LineSnapshot(labels: labels, start: start) }
        let detector = LevelDetector(fields: PushLimits().logLevelFields)
        let sets = LogLevel.allCases.map { [Label(Self.levelName, $0.name)] }
        let levels = LineSnapshot.Metadata(sets: sets) { Int(detector.level(of: $0).rawValue) }
        return LineSnapshot(labels: labels, start: start, metadata: levels)
    }

    private func readAll(at start: Timestamp) throws(CommandFailure) -> LineSnapshot {
        var snapshot = emptySnapshot(at: start)
        var bytes = 0
        try LineInput.read { (text) throws(CommandFailure) -> Bool in
            bytes += text.count
            guard bytes <= Self.textBytesMax else {
                throw CommandFailure(
                    sentence: "stdin exceeds the maximum of \(Self.textBytesMax) bytes for a query that needs all lines: filter it first")
            }
            snapshot.append(lines: text)
            return true
        }
        return snapshot
    }

    /// What is local is the user's own to spend.
    private static var limits: QueryLimits {
        var limits = QueryLimits()
        limits.series = 0
        limits.timeout = 0
        return limits
    }

    private func answer<Value: Sendable>(_ work: @Sendable @escaping () async throws(QueryError) -> Value) throws(CommandFailure) -> Value {
        let outcome: Result<Value, QueryError> = Waiting.result {
            do throws(QueryError) { return .success(try await work()) } catch { return .failure(error) }
        }
        do throws(QueryError) { return try outcome.get() } catch { throw CommandFailure(sentence: error.message) }
    }
}
