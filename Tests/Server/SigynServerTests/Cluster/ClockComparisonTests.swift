import LogModel
import Testing

@testable import SigynServer

@Suite struct ClockComparisonTests {
    private static let second: Int64 = .nanosecondsPerSecond

    /// Each round has the peers' offsets in seconds; rounds are `pause` seconds apart.
    private func compare(_ rounds: [[Int64]], pause: Int64 = 5) -> ClockComparison {
        var comparison = ClockComparison()
        for (round, offsets) in rounds.enumerated() {
            let now = (1_000_000 + Int64(round) * pause) * Self.second
            let times = offsets.enumerated().map { (UInt64($0.offset + 2), now + $0.element * Self.second) }
            comparison.record(Dictionary(uniqueKeysWithValues: times), start: now, clock: WallClock { now })
        }
        return comparison
    }

    @Test func `the majority decides, and the bucket breaks a tie`() {
        let unused: () -> Int64? = {
            Issue.record("there is no tie")
            return nil
        }
        #expect(compare(Array(repeating: [600, 600], count: 3)).isOutvoted(bucketOffset: unused))
        #expect(!compare(Array(repeating: [-600, 0], count: 3)).isOutvoted(bucketOffset: unused))
        #expect(!compare([[], []]).isOutvoted(bucketOffset: unused))
        let pair = compare(Array(repeating: [600], count: 3))
        #expect(pair.summary(from: 1) == "compared with node 1, node 2 is 600 s ahead")
        #expect(pair.isOutvoted { 600 * Self.second })
        #expect(!pair.isOutvoted { Self.second })
        #expect(!pair.isOutvoted { nil })
    }

    @Test func `an old or slow heartbeat is no wrong clock`() {
        #expect(compare([[-3600], [0], [0]]).differences.isEmpty)
        #expect(compare([[0], [0], [-60]]).differences.isEmpty)
        #expect(compare([[-50], [-50], [-50]], pause: 60).differences.isEmpty)
        #expect(compare([[-50], [-50], [-50]]).differences == [2: -45 * Self.second])
    }

    @Test(arguments: ["17 cannot-write", "17 wrong-clock 1798000000123"])
    func `a heartbeat is read with or without its clock`(text: String) {
        #expect(Heartbeat(text)?.text == text)
    }
}
