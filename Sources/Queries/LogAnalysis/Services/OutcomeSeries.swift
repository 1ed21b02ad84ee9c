/// The requests and jobs of a service, or of one of its operations, without health checks.
public struct OutcomeSeries: Sendable {
    /// By step.
    public var counts: [Int]
    /// Those that failed or were abandoned.
    public var failures: [Int]
    public var jobs = 0
    /// In seconds, over the whole time and by step, for each of the ranks that were asked for.
    public var durations: [(overall: Double?, steps: [Double?])] = []

    init(steps: Int) {
        counts = [Int](repeating: 0, count: steps)
        failures = counts
    }

    public var count: Int { counts.reduce(0, +) }
    public var failureCount: Int { failures.reduce(0, +) }
    public var failureRate: Double? { count > 0 ? Double(failureCount) / Double(count) : nil }
    /// The first rank is always the 95th percentile.
    public var p95: Double? { durations.first?.overall }
}
