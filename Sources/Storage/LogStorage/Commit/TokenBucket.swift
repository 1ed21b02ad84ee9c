import LogModel

/// A rate limit for bytes or any other unit: `rate` a second, at most `burst` at once.
package struct TokenBucket: Sendable, Equatable {
    private let rate: Double
    private let burst: Double
    private var tokens: Double
    private var updated: Timestamp

    package init(rate: Double, burst: Double, now: Timestamp) {
        self.rate = rate
        self.burst = burst
        tokens = burst
        updated = now
    }

    /// Takes `amount` if it is there; a refusal takes nothing.
    package mutating func take(_ amount: Int, now: Timestamp) -> Bool {
        refill(now)
        guard tokens >= Double(amount) else { return false }
        tokens -= Double(amount)
        return true
    }

    /// Takes `amount`, or as much of it as there is.
    mutating func drain(_ amount: Int, now: Timestamp) {
        if !take(amount, now: now) { tokens = 0 }
    }

    /// Returns how much of `amount` is missing.
    func shortfall(of amount: Int, now: Timestamp) -> Double {
        var refilled = self
        refilled.refill(now)
        return max(0, Double(amount) - refilled.tokens)
    }

    /// A full bucket is as good as a new one, and need not be kept.
    package mutating func isFull(now: Timestamp) -> Bool {
        refill(now)
        return tokens >= burst
    }

    private mutating func refill(_ now: Timestamp) {
        // The wall clock may be set back: then nothing is added.
        let seconds = Double(max(0, now &- updated)) / 1e9
        tokens = min(burst, tokens + seconds * rate)
        updated = now
    }
}
