import LogModel
import LogQL
import TestSupport
import Testing

@testable import LogEngine

/// `interval`: which entries of a log query are sent, beside `limit`.
struct IntervalTests {
    private static let minute = 60 * EngineHarness.second

    /// A line a minute, the first at 0.
    private static func minutes(_ count: Int64, line: String = "x") -> MemorySnapshot {
        MemorySnapshot([(["app": "a"], (0..<count).map { .init($0 * minute, line) })], rowsPerUnit: 50, sources: 2)
    }

    private static func times(
        _ snapshot: MemorySnapshot, _ query: String = #"{app="a"}"#, hours: Int64, limit: Int, interval: Int64, _ direction: LogDirection
    ) async throws -> [Int64] {
        guard case .log(let log) = try Query(parsing: query) else { throw UnexpectedCase() }
        var request = LogQueryRequest(
            query: log, time: TimeRange(start: 0, end: hours * 60 * minute), limit: limit, direction: direction, interval: interval * minute
        )
        var answers: [[Int64]] = []
        for plain in [false, true] {
            request.plain = plain
            guard case .streams(let streams) = try await EngineHarness.engine().runLog(request, over: snapshot).0 else {
                throw UnexpectedCase()
            }
            answers.append(streams.flatMap(\.entries).map { $0.time / minute })
        }
        #expect(answers[0] == answers[1], "quick and plain differ")
        return answers[0]
    }

    @Test func `a day at an entry an hour has 24, whatever the limit leaves of an hour`() async throws {
        let day = Self.minutes(24 * 60)
        for limit in [24, 100, 5_000] {
            #expect(try await Self.times(day, hours: 24, limit: limit, interval: 60, .forward) == (0..<24).map { $0 * 60 })
            #expect(try await Self.times(day, hours: 24, limit: limit, interval: 60, .backward) == (1...24).map { 1440 - $0 * 60 + 59 })
        }
        #expect(try await Self.times(day, hours: 24, limit: 5, interval: 60, .forward) == [0, 60, 120, 180, 240])
    }

    @Test func `filters and stages count before the limit of an hour`() async throws {
        let day = MemorySnapshot([(["app": "a"], (0..<1440).map { .init($0 * Self.minute, $0 % 7 == 0 ? "n=\($0)" : "other") })])
        let query = #"{app="a"} |= "n=" | logfmt | n != 0 | drop n"#
        #expect(try await Self.times(day, query, hours: 24, limit: 4, interval: 120, .forward) == [7, 133, 259, 385])
    }

    @Test func `of an hour no more entries are looked at than the limit says`() async throws {
        let hours = Self.minutes(180)
        #expect(try await Self.times(hours, hours: 1, limit: 3, interval: 5, .forward) == [0])
        #expect(try await Self.times(hours, hours: 3, limit: 3, interval: 5, .forward) == [0, 60, 120])
        #expect(try await Self.times(hours, hours: 3, limit: 10, interval: 5, .backward) == [179, 174, 119, 114, 59, 54])
    }

    @Test func `an interval longer than hours passes over them`() async throws {
        let week = Self.minutes(7 * 1440)
        #expect(try await Self.times(week, hours: 168, limit: 10, interval: 1500, .forward) == [0, 1500, 3000, 4500, 6000, 7500, 9000])
    }

    @Test func `what is not sent is not held`() async throws {
        var limits = QueryLimits()
        limits.memoryBytes = 200_000
        guard case .log(let query) = try Query(parsing: #"{app="a"}"#) else { throw UnexpectedCase() }
        let request = LogQueryRequest(
            query: query, time: TimeRange(start: 0, end: 1440 * Self.minute), limit: 60, interval: 30 * Self.minute)
        let day = Self.minutes(1440, line: String(repeating: "x", count: 500))
        let (result, _) = try await EngineHarness.engine(limits).runLog(request, over: day)
        guard case .streams(let streams) = result else { throw UnexpectedCase() }
        #expect(streams.first?.entries.count == 48)
    }

    /// The rule written plainly: the first `limit` of each hour, then those far enough from the one before, then the first `limit` of these.
    private static func model(_ times: [Timestamp], _ request: LogQueryRequest) -> [Timestamp] {
        let isForward = request.direction == .forward
        let ordered = isForward ? times.sorted() : times.sorted(by: >)
        var taken: [Int64: Int] = [:]
        var sent: [Timestamp] = []
        for time in ordered where request.time.contains(time) {
            let hour = (isForward ? time - request.time.start : request.time.end - 1 - time) / (60 * minute)
            taken[hour, default: 0] += 1
            guard taken[hour]! <= request.limit, sent.count < request.limit else { continue }
            if let last = sent.last, abs(time - last) < request.interval { continue }
            sent.append(time)
        }
        return sent
    }

    @Test(arguments: SeededRandom.seeds(60))
    func `any range, limit and interval give what the rule says`(seed: UInt64) async throws {
        var random = SeededRandom(seed: seed)
        let spread = Int64.random(in: 1...900, using: &random) * Self.minute
        let times = Set((0..<Int.random(in: 0...600, using: &random)).map { _ in Int64.random(in: 0..<spread, using: &random) })
        let snapshot = MemorySnapshot(
            [(["app": "a"], times.sorted().map { .init($0, "x") })], rowsPerUnit: Int.random(in: 5...100, using: &random), sources: 2)
        guard case .log(let query) = try Query(parsing: #"{app="a"}"#) else { throw UnexpectedCase() }
        let start = Int64.random(in: -Self.minute..<spread, using: &random)
        for _ in 0..<10 {
            let request = LogQueryRequest(
                query: query, time: TimeRange(start: start, end: start + Int64.random(in: 1...spread, using: &random)),
                limit: Int.random(in: 1...80, using: &random), direction: random.oneIn(2) ? .forward : .backward,
                interval: Int64.random(in: 1...200, using: &random) * Self.minute / 3, plain: random.oneIn(2))
            guard case .streams(let streams) = try await EngineHarness.engine().runLog(request, over: snapshot).0 else {
                throw UnexpectedCase()
            }
            #expect(streams.flatMap(\.entries).map(\.time) == Self.model(Array(times), request), "seed \(seed), \(request)")
        }
    }

    @Test func `times at the ends of what can be written do not overflow`() {
        for direction in [LogDirection.forward, .backward] {
            let request = LogQueryRequest(query: LogQuery(matchers: []), time: .all, limit: 1, direction: direction, interval: .max)
            var thinning = LogThinning(request)
            #expect(thinning.choose(from: [.min]) == [0] && thinning.rest.isEmpty)
            var more = LogThinning(
                LogQueryRequest(query: LogQuery(matchers: []), time: .all, limit: 2, direction: direction, interval: .max))
            let last: Timestamp = direction == .forward ? .max - 1 : .min
            #expect(more.choose(from: [last, last]) == [0] && more.rest.isEmpty)
        }
    }
}
