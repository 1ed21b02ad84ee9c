import LogModel
import LogRetention
import Testing

@testable import TenantData

@Suite struct EstimateCacheTests {
    @Test func `slow counts take a tenth of the time, and reach each item once`() {
        let second = Int64.nanosecondsPerSecond
        let time = Monitor<Int64>(0)
        let clock = WallClock { time.withLock { $0 } }
        let items = (0..<20).map {
            PendingDestruction(.delete, tenant: "t", id: "\($0)", takesEffect: nil)
        }
        var cache = EstimateCache()
        var spent: Int64 = 0
        for _ in 0..<1000 {
            _ = cache.refining(items, clock: clock) { _ in
                time.withLock { $0 += 2 * second }
                spent += 2 * second
                return .atLeast(7)
            }
            #expect(spent <= clock.now() / 10 + 4 * second)
            time.withLock { $0 += second }
        }
        #expect(spent == 40 * second)
        let cached = cache.refining(items, clock: clock) { _ in nil }
        #expect(cached.allSatisfy { $0.lines == .atLeast(7) })
    }
}
