import TestSupport
import Testing

@testable import LogStorage

@Suite struct UploadPaceTests {
    private static let interval: Int64 = 250_000_000

    @Test(arguments: [(0, 32), (8, 40), (100_000, 240)])
    func `idle time is saved for a burst`(idleIntervals: Int, burst: Int) {
        var pace = UploadPace(interval: Self.interval, burstMax: 240, now: 0)
        let now = Int64(idleIntervals) * Self.interval
        for _ in 0..<burst {
            #expect(pace.pause(now: now) == 0)
            pace.countUpload(now: now)
        }
        #expect(pace.pause(now: now) == Self.interval)
    }

    @Test(arguments: SeededRandom.seeds(20))
    func `uploads never exceed one per interval on average`(seed: UInt64) {
        var random = SeededRandom(seed: seed)
        var pace = UploadPace(interval: Self.interval, burstMax: 240, now: 0)
        var now: Int64 = 0
        for uploads in 1...1000 {
            let gapMax = uploads.isMultiple(of: 200) ? 100 * Self.interval : Self.interval
            now += .random(in: 0...gapMax, using: &random)
            now += pace.pause(now: now)
            pace.countUpload(now: now)
            #expect(uploads <= UploadPace.initialBurst + Int(now / Self.interval), "seed \(seed)")
        }
    }

    @Test(arguments: [0, interval])
    func `full objects delay the next push by one interval at most`(interval: Int64) {
        var pace = UploadPace(interval: interval, burstMax: 240, now: 0)
        for _ in 0..<1000 { pace.countUpload(now: 0) }
        #expect(pace.pause(now: 0) == interval)
    }
}
