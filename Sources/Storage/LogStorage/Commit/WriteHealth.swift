import LogModel

/// Tells whether a node has been unable to write pushes for a while. Times are monotonic.
///
/// A load balancer sends no pushes to a node that is not ready. So a failure that nothing retries is forgotten after the same time.
struct WriteHealth {
    static let patience: Int64 = 10 * .nanosecondsPerSecond

    /// The start of the first attempt after the last success.
    private var since: Int64?
    /// Nil while an attempt is running.
    private var lastFailure: Int64?

    private func isForgotten(at now: Int64) -> Bool { lastFailure.map { now - $0 >= Self.patience } ?? false }

    mutating func begin(at now: Int64) {
        if since == nil || isForgotten(at: now) { since = now }
        lastFailure = nil
    }

    mutating func fail(at now: Int64) { lastFailure = now }

    mutating func succeed() { (since, lastFailure) = (nil, nil) }

    func isFailing(at now: Int64) -> Bool { since.map { (lastFailure ?? now) - $0 >= Self.patience } == true && !isForgotten(at: now) }
}
