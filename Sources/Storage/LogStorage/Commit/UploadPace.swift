/// Limits WAL uploads to one per interval on average. Unused intervals are saved for bursts.
struct UploadPace {
    /// The uploads that a new process may make at once. Few, since no idle time has paid for them.
    static let initialBurst = 32

    private let interval: Int
    /// Nanoseconds that no upload has used.
    private var savedTime: TokenBucket

    init(interval: Int64, burstMax: Int, now: Int64) {
        self.interval = Int(interval)
        savedTime = TokenBucket(rate: 1e9, burst: Double(interval) * Double(burstMax), now: now)
        savedTime.drain(max(0, burstMax - Self.initialBurst) * self.interval, now: now)
    }

    /// Returns the nanoseconds until the next upload is allowed, at most one interval.
    func pause(now: Int64) -> Int64 {
        Int64(savedTime.shortfall(of: interval, now: now).rounded())
    }

    /// Counts an upload. One that did not wait, such as a full object, leaves no debt.
    mutating func countUpload(now: Int64) {
        savedTime.drain(interval, now: now)
    }
}
