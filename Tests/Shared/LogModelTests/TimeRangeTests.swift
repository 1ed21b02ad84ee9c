import LogModel
import Testing

@Suite struct TimeRangeTests {
    private static let time: Timestamp = 1_787_000_000_000_000_000

    /// All times are nanoseconds after `time`, where a `Double` has a resolution of 256 ns.
    @Test(arguments: [(0, 1, 0.5), (1, 100, 0.5), (0, 3, 1), (3, 9, 0)] as [(Int64, Int64, Double)])
    func `the share of entries that are nanoseconds apart is exact`(start: Int64, end: Int64, share: Double) {
        let range = TimeRange(start: Self.time + start, end: Self.time + end)
        #expect(range.share(ofFirst: Self.time, last: Self.time + 2) == share)
    }

    @Test func `the share of entries that span all time is between 0 and 1`() {
        #expect((0...1).contains(TimeRange(start: 0, end: Self.time).share(ofFirst: .min, last: .max)))
    }
}
