import Glibc
import LogModel
import LogQL
import TestSupport
import Testing

@testable import Rules

/// The test for "worse than usual", on seeded random traffic. Times are seconds.
@Suite struct UnusualRiseTests {
    private static let interval = 20.0
    private static let window = 120.0
    private static let hour = 3600.0
    private static let start = 6 * hour

    private struct Traffic: Sendable {
        private var all: [Double] = []
        private(set) var failed: [Double] = []

        init(seed: UInt64, perMinute: Double, until end: Double, failing: (Double) -> Double) {
            var random = SeededRandom(seed: seed)
            var time = 0.0
            while time < end {
                time -= log(1 - Double.random(in: 0..<1, using: &random)) * 60 / perMinute
                all.append(time)
                if Double.random(in: 0..<1, using: &random) < failing(time) { failed.append(time) }
            }
        }

        func count(failed isFailed: Bool, in length: Double, until end: Double) -> Double {
            let times = isFailed ? failed : all
            return Double(times.partition { $0 <= end } - times.partition { $0 <= end - length })
        }

        /// Returns the evaluations at which the alert fires, with their samples.
        func firing(from first: Double, to last: Double) async throws -> [(Double, RuleSample)] {
            let yaml = """
                name: g
                rules:
                - {alert: A, search: '{job="shop"}', measure: 'count("502") / count()', above: 5%, \
                window: 2m, unusual: true}
                """
            let rule = try RuleGroupReader().group(Array(yaml.utf8)).group.rules[0]
            var baseline = try #require(try CompiledRule(rule).baseline)
            let evaluation = RuleEvaluation(clock: WallClock { 0 }) { query, time in
                let range = query.rangeAggregations[0]
                let count = count(
                    failed: !range.log.stages.isEmpty, in: Double(range.range) / 1e9,
                    until: Double(time - range.offset) / 1e9)
                return .samples([RuleSample(Labels(), count)])
            }
            var open: Baseline.Open?
            var firing: [(Double, RuleSample)] = []
            for seconds in stride(from: first, through: last, by: interval) {
                let share =
                    count(failed: true, in: window, until: seconds)
                    / count(failed: false, in: window, until: seconds)
                guard share > 0.05 || open != nil else { continue }
                let time = Timestamp(seconds * 1e9)
                baseline.keep([Labels()])
                let sample = try await baseline.sample(
                    of: Labels(), value: share > 0.05 ? share : nil, at: time, open: open,
                    evaluation)
                open = sample.map { Baseline.Open(since: open?.since ?? time, value: $0.value) }
                if let sample { firing.append((seconds, sample)) }
            }
            return firing
        }
    }

    @Test(.slow, arguments: [0.5, 4, 30, 300], [0.002, 0.03, 0.08, 0.3])
    func `chronic failures and deployments never fire`(perMinute: Double, chronic: Double)
        async throws
    {
        let end = Self.start + 12 * Self.hour
        let traffic = Traffic(seed: 1, perMinute: perMinute, until: end) { time in
            time.truncatingRemainder(dividingBy: 2.7 * Self.hour) < 30 ? 1 : chronic
        }
        #expect(try await traffic.firing(from: Self.start, to: end).map(\.0) == [])
    }

    @Test(arguments: [(1.0, 90.0), (0.3, 120), (0.12, 240)], 1...UInt64(8))
    func `a busy outage fires in time with its rate, until the repair`(
        outage: (share: Double, delay: Double), seed: UInt64
    ) async throws {
        let begin = Self.hour + 2.5 * Double(seed)
        let repair = begin + 600
        let traffic = Traffic(seed: seed, perMinute: 1200, until: repair + 600) {
            (begin..<repair).contains($0) ? outage.share : 0.005
        }
        let firing = try await traffic.firing(from: Self.hour, to: repair + 600)
        let (time, sample) = try #require(firing.first)
        #expect(time - begin <= outage.delay)
        #expect(abs(sample.value - outage.share) < 0.04)
        #expect(abs(Double(try #require(sample.onset)) / 1e9 - begin) <= Self.interval)
        let last = try #require(firing.last).0
        #expect((repair...repair + Self.window).contains(last))
        #expect(firing.count == Int((last - time) / Self.interval) + 1)
    }

    @Test(arguments: [0.2, 1, 3])
    func `a quiet service fires after about five failures in a row`(perMinute: Double) async throws
    {
        let begin = 30 * Self.hour
        let end = begin + 25 * 60 / perMinute
        var failures: [Int] = []
        for seed in 1...UInt64(15) {
            let traffic = Traffic(seed: seed, perMinute: perMinute, until: end) {
                $0 < begin ? 0.002 : 1
            }
            let time = try #require(try await traffic.firing(from: begin, to: end).first).0
            failures.append(traffic.failed.count { (begin...time).contains($0) })
        }
        failures.sort()
        #expect(
            failures[failures.count / 2] <= 6 && failures[failures.count - 1] <= 10, "\(failures)")
    }
}
