import LogModel
import Synchronization

/// Tells a service that hangs from one that is slow, so that a query does not wait for every retry. Times are monotonic.
///
/// A call gives up when no call of the client has received a byte for the whole limit. A single stalled connection is still retried, and
/// a slow transfer goes on.
final class SilenceWatch: Sendable {
    private struct State {
        var lastByte = Int64.min
        /// When a call last waited for the whole limit in vain.
        var expiry: Int64?
    }

    /// The next reads of the same query, and those that were queued, begin this soon after an expiry. They get only `shortLimit`.
    static let aftermath: Int64 = 3 * .nanosecondsPerSecond
    static let shortLimit: Int64 = .nanosecondsPerSecond

    private let limit: Int64
    private let state = Mutex(State())

    init(limit: Int64) { self.limit = limit }

    func received(at now: Int64) { state.withLock { $0 = State(lastByte: now) } }

    func isSilent(forCallSince start: Int64, at now: Int64) -> Bool {
        state.withLock { state in
            let silence = now - max(start, state.lastByte)
            if silence >= limit { state.expiry = now }
            guard let expiry = state.expiry else { return false }
            return start < expiry + Self.aftermath && silence >= min(limit, Self.shortLimit)
        }
    }
}
