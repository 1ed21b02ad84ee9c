import NIOCore
import ServerSupport

extension ConnectionPace {
    static func now() -> Int64 { Int64(clamping: NIODeadline.now().uptimeNanoseconds) }
}

extension ConnectionPace.Limits {
    init(_ config: ServerSettings) {
        self.init(
            headTimeout: config.headerTimeout, bodyRateMin: config.bodyRateMin, bodyWindow: config.bodyRateWindow,
            writeTimeout: config.writeTimeout)
    }

    /// The nanoseconds between two checks of a pace: a quarter of the shortest limit, from 20 ms to 2 s.
    var checkInterval: Int64 {
        let times: [Int64] = [headTimeout, writeTimeout, bodyWindow].filter { $0 > 0 }
        let shortest: Int64 = times.min() ?? 0
        return max(20_000_000, min(2_000_000_000, shortest / 4))
    }
}
