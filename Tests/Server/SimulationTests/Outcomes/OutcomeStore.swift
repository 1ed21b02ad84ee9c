import LogAnalysis
import LogModel
import LogQL
import LogScan
import ObjectStores
import PlainSearch
import TestSupport
import Testing

@testable import LogEngine
@testable import LogSegments
@testable import LogSnapshots
@testable import LogStorage

/// A store with outcome summaries, and queries whose results can be compared.
struct OutcomeStore {
    struct Result {
        /// By group, time and measure.
        var values: [String: Double] = [:]
        var blocksRead = 0
        var headLines = 0
    }

    static let second = Timestamp.nanosecondsPerSecond
    static let minute = MinuteSlot.minute
    private static let pool = WorkerPool(threads: 1)

    let node: SimulatedStore
    var limits = QueryLimits()
    var parts: KeptParts?

    init(blockRows: Int = 32) throws {
        var options = SimulatedStore.options
        options.segments = SegmentOptions()
        options.segments.blockRowsMax = blockRows
        options.summarizeOutcomes = { try OutcomeSummary.build(from: StoreSnapshot($0)) }
        node = try SimulatedStore(options: options, time: TestClock(10 * day))
        limits.series = 0
    }

    var snapshot: StoreSnapshot { node.store.snapshot(tenant: "t") }

    var summaryNames: [String] {
        get throws { try node.objects.list(ErrorIndexObject.prefix) }
    }

    static func request(_ path: String, status: Int = 200, microseconds: Int? = nil) -> String {
        let duration = microseconds.map { #","duration_ms":\#(Double($0) / 1000)"# } ?? ""
        return #"{"method":"GET","path":"\#(path)","status":\#(status)\#(duration)}"#
    }

    /// A word that no reader takes for an id.
    static func word(_ number: Int) -> String {
        let letters = Array("ghijklmnop")
        return "w" + String(number).map { String(letters[$0.wholeNumberValue ?? 0]) }.joined()
    }

    func writeDerivedObjects() throws {
        while try node.store.background.derived.writeNext() {}
    }

    private var engine: QueryEngine {
        QueryEngine(pool: Self.pool, parallelism: 1, limits: limits, parts: parts)
    }

    /// - Parameter step: nil for an instant query at the end of the time.
    func metric(
        _ text: String, in time: TimeRange, step: Int64? = nil,
        over snapshot: (any LogSnapshot)? = nil, isPlain: Bool = false
    ) async throws -> Result {
        guard case .metric(let query) = try Query(parsing: text) else {
            throw QueryError(.badRequest, "not a metric query: \(text)")
        }
        var plan = try QueryPlan(InstantQueryRequest(query: query, time: time.end, plain: isPlain))
        if let step {
            plan = try QueryPlan(
                MetricQueryRequest(
                    query: query, start: time.start, end: time.end, step: step, plain: isPlain))
        }
        let (found, statistics) = try await engine.run(plan, over: snapshot ?? self.snapshot)
        var result = Result(blocksRead: statistics.blocksRead, headLines: statistics.headLines)
        if case .vector(let samples) = found {
            for sample in samples { result.values["\(sample.labels)"] = sample.value }
        } else if case .matrix(let all) = found {
            for series in all {
                for (time, value) in zip(series.times, series.values) {
                    result.values["\(series.labels) \(time)"] = value
                }
            }
        }
        return result
    }

    func stats(
        _ text: String, in time: TimeRange, over snapshot: (any LogSnapshot)? = nil,
        isPlain: Bool = false
    ) async throws -> Result {
        let (logQL, clause, _) = try #require(StatsSearch(text)).translated(hasServiceNames: false)
        guard case .log(let query) = try Query(parsing: logQL) else {
            throw QueryError(.badRequest, "not a log query: \(logQL)")
        }
        let request = try StatsRequest(query, clause: clause, time: time, step: nil, plain: isPlain)
        let (table, statistics) = try await engine.runStats(
            request, over: snapshot ?? self.snapshot)
        var result = Result(blocksRead: statistics.blocksRead, headLines: statistics.headLines)
        for row in table.rows {
            for (start, values) in [(start: Timestamp(0), values: row.values)] + row.points {
                for (measure, value) in values.enumerated() {
                    result.values["\(row.group) \(start) \(measure)"] = value
                }
            }
        }
        return result
    }

    /// Counts the start lines of the whole minutes in a time.
    func starts(
        in time: TimeRange, over snapshot: (any LogSnapshot)? = nil, isPlain: Bool = false
    ) async throws -> Result {
        let minutes = ServiceGrid(time, stepsMax: 1).time
        let (values, statistics) = try await engine.run(
            over: snapshot ?? self.snapshot, plain: isPlain
        ) { (context) async throws(QueryError) in
            var values: [String: Double] = [:]
            try await context.forEachStartList(
                matching: [Matcher("s", .matches, ".+")], in: minutes
            ) { list, streams in
                for start in list.starts {
                    let texts = [start.headline, start.version].map { list.texts[$0] }
                    values["\(streams[start.stream]) \(start.time) \(texts)", default: 0] += 1
                }
            }
            return values
        }
        return Result(values: values, blocksRead: statistics.blocksRead)
    }
}

extension OutcomeStore.Result {
    /// Returns the keys whose values differ by more than this share.
    func differences(from expected: Self, tolerance: Double = 0) -> [String] {
        Set(values.keys).union(expected.values.keys).sorted().compactMap { key in
            if let found = values[key], let wanted = expected.values[key],
                abs(found - wanted) <= (tolerance + 1e-12) * wanted
            {
                return nil
            }
            return "\(key): \(values[key] ?? .nan), expected \(expected.values[key] ?? .nan)"
        }
    }
}
