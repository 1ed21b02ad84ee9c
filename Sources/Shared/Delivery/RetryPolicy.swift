/// How often an operation is tried, and the pause between attempts.
///
/// The pause doubles from `baseSeconds` up to `capSeconds`, and a random half of it is left out ("equal jitter":
/// aws.amazon.com/blogs/architecture/exponential-backoff-and-jitter). It is at least what `Retry-After` asks for.
public struct RetryPolicy: Equatable, Sendable {
    public var attemptsMax: Int
    public var baseSeconds: Double
    public var capSeconds: Double
    /// A longer `Retry-After` is cut to this.
    public var retryAfterMaxSeconds: Double

    public init(attemptsMax: Int = 5, baseSeconds: Double = 0.1, capSeconds: Double = 20, retryAfterMaxSeconds: Double = 60) {
        self.attemptsMax = max(1, attemptsMax)
        self.baseSeconds = baseSeconds
        self.capSeconds = capSeconds
        self.retryAfterMaxSeconds = retryAfterMaxSeconds
    }

    /// For data that must arrive.
    public static func unlimited(baseSeconds: Double = 0.5, capSeconds: Double = 30) -> RetryPolicy {
        RetryPolicy(attemptsMax: .max, baseSeconds: baseSeconds, capSeconds: capSeconds, retryAfterMaxSeconds: 300)
    }

    public func allowsRetry(afterFailures failures: Int) -> Bool { failures < attemptsMax }

    /// - Parameters:
    ///   - failures: consecutive ones, from 1.
    ///   - random: 0..<1.
    public func pauseSeconds(afterFailures failures: Int, retryAfter: Double? = nil, random: Double) -> Double {
        let bound = min(baseSeconds * Double(1 << (min(max(failures, 1), 40) - 1)), capSeconds)
        return max(bound / 2 + random * bound / 2, min(max(0, retryAfter ?? 0), retryAfterMaxSeconds))
    }
}
