import LogModel

/// Predicts from the recent free space when a disk will be full.
///
/// A decline counts if it is steady, and has taken a hundredth of the remaining space. So a single
/// large write is no trend, and a fast one is found within minutes.
struct DiskForecast: Sendable {
    static let sampleInterval: Int64 = 10 * .nanosecondsPerSecond

    /// The numbers of intervals over which a decline is measured, from two minutes to six hours.
    private static let windows = [12, 30, 90, 180, 540, 1080, 2160]

    /// Oldest first.
    private var samples: [(time: Int64, bytes: Int)] = []

    /// Whether it has seen enough to find the slowest decline that fills the disk within a day.
    var isSettled: Bool { samples.count > 180 }

    func isDue(at time: Int64) -> Bool {
        samples.last.map { time - $0.time >= Self.sampleInterval } ?? true
    }

    /// - Parameters:
    ///   - bytes: what pushes can still use.
    ///   - time: monotonic.
    mutating func add(availableBytes bytes: Int, at time: Int64) {
        samples.append((time, bytes))
        if samples.count > Self.windows[Self.windows.count - 1] + 1 { samples.removeFirst() }
    }

    /// Nil without a decline.
    var secondsLeft: Double? { Self.windows.compactMap(secondsLeft(window:)).min() }

    private func secondsLeft(window: Int) -> Double? {
        guard samples.count > window else { return nil }
        let points = (0...3).map { samples[samples.count - 1 - window + $0 * window / 3] }
        let rates = zip(points, points.dropFirst()).map { earlier, later in
            Double(earlier.bytes - later.bytes) / (Double(later.time - earlier.time) / 1e9)
        }
        let remaining = max(0, points[3].bytes)
        guard let slowest = rates.min(), slowest > 0 else { return nil }
        guard points[0].bytes - points[3].bytes >= remaining / 100 else { return nil }
        return Double(remaining) / slowest
    }
}
