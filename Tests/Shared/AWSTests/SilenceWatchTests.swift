import LogModel
import Testing

@testable import AWS

@Suite struct SilenceWatchTests {
    private static let limit: Int64 = 10 * .nanosecondsPerSecond
    private let limit = Self.limit
    private let watch = SilenceWatch(limit: Self.limit)

    @Test func `a slow transfer goes on while bytes arrive`() {
        for step in Int64(1)...5 {
            #expect(!watch.isSilent(forCallSince: 0, at: step * (limit - 1)))
            watch.received(at: step * (limit - 1))
        }
        #expect(watch.isSilent(forCallSince: 0, at: 5 * (limit - 1) + limit))
    }

    @Test func `calls right after an expiry give up early, and later ones get the whole limit`() {
        #expect(watch.isSilent(forCallSince: 0, at: limit))
        #expect(!watch.isSilent(forCallSince: limit, at: limit + SilenceWatch.shortLimit - 1))
        #expect(watch.isSilent(forCallSince: limit, at: limit + SilenceWatch.shortLimit))
        let later = limit + SilenceWatch.aftermath
        #expect(!watch.isSilent(forCallSince: later, at: later + limit - 1))
    }

    @Test func `any response ends the early failures`() {
        #expect(watch.isSilent(forCallSince: 0, at: limit))
        watch.received(at: limit + 1)
        #expect(!watch.isSilent(forCallSince: limit, at: 2 * limit))
    }
}
