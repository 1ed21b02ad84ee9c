import LogModel
import TestSupport
import Testing

@testable import LogScan

@Suite struct ArrivalsTests {
    private static let second: Int64 = 1_000_000_000
    private static let hour = 3600 * second

    @Test(arguments: SeededRandom.seeds(20)) func `every change after a mark is reported`(
        seed: UInt64
    ) {
        var random = SeededRandom(seed: seed)
        var arrivals = Arrivals(since: 5)
        var pushes: [[Timestamp]] = []
        for number in 0..<600 {
            let lateness = (0..<3).map { _ in
                random.oneIn(30) ? Int64.random(in: 0...900_000, using: &random) : 0
            }
            pushes.append(lateness.map { (Int64(number) - $0) * Self.second })
            arrivals.add(times: pushes[number], mark: UInt64(6 + number))
        }
        #expect(arrivals.changes(since: 4) == [.all])
        #expect(arrivals.changes(since: arrivals.mark).isEmpty)
        for known in stride(from: 0, to: pushes.count, by: 7) {
            let changes = arrivals.changes(since: UInt64(5 + known))
            let missed = pushes[known...].joined().filter { time in
                !changes.contains { $0.contains(time) }
            }
            #expect(missed.isEmpty, "seed \(seed), mark \(known)")
        }
    }

    @Test(arguments: [1, 30, 1000, 10_000])
    func `a result loses time in proportion to its age, on an old process too`(age: Int) {
        var arrivals = Arrivals(since: 0)
        let count = 20_000
        for number in 1...count {
            arrivals.add(times: [Int64(number) * 10 * Self.second], mark: UInt64(number))
        }
        let oldest = arrivals.changes(since: UInt64(count - age))[0].start / (10 * Self.second)
        #expect(count - Int(oldest) <= age + age / 2)
    }

    @Test func `a late line and an expiry change only their own time`() {
        var arrivals = Arrivals(since: 0)
        let before = SnapshotHistory(
            tenant: "t", arrivals: arrivals, mark: 0, now: 100 * Self.hour,
            retentionStarts: [Self.hour])
        arrivals.add(times: [50 * Self.hour, 100 * Self.hour], mark: 1)
        let after = SnapshotHistory(
            tenant: "t", arrivals: arrivals, mark: 1, now: 101 * Self.hour,
            retentionStarts: [2 * Self.hour])
        let expected = [
            TimeRange(start: .min, end: Self.hour),
            TimeRange(start: 2 * Self.hour, end: 50 * Self.hour),
            TimeRange(start: 50 * Self.hour + 1, end: 100 * Self.hour),
            TimeRange(start: 100 * Self.hour + 1, end: .max),
        ]
        #expect(after.unchanged(since: before.version) == expected)
    }

    @Test func `the most distant timestamps can be in one push`() {
        var arrivals = Arrivals(since: 0)
        arrivals.add(times: [.min, 0, .max - 1], mark: 1)
        #expect(arrivals.changes(since: 0).map(\.start) == [.min, 0, .max - 1])
    }
}
