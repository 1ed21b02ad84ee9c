import Synchronization

/// Connections that are open, in all and by address.
public final class ConnectionCounts: Sendable {
    enum Verdict: Equatable, Sendable {
        case taken
        case tooMany
        case tooManyOfAddress
    }

    private struct State {
        var open = 0
        var rejected = 0
        var byAddress: [String: Int] = [:]
    }

    /// 0 is no limit.
    private let limit: Int
    private let limitByAddress: Int
    private let state = Mutex(State())
    private let rejectedMax: Int
    let isLimitedByOpenFiles: Bool

    /// - Parameter rejectedMax: connections over a limit that may stay open to be told so.
    public init(limit: Int, byAddress: Int, rejectedMax: Int = 256, isLimitedByOpenFiles: Bool = false) {
        (self.rejectedMax, self.isLimitedByOpenFiles) = (rejectedMax, isLimitedByOpenFiles)
        self.limit = limit
        limitByAddress = byAddress
    }

    /// Includes a few that are closed as soon as they are accepted.
    var socketsMax: Int { limit == 0 ? .max : limit + rejectedMax + 2 }

    public var open: Int { state.withLock { $0.open } }

    /// Counts a connection unless there are too many; `close` belongs to `taken` only.
    func open(_ address: String) -> Verdict {
        state.withLock { state in
            if limit > 0 && state.open >= limit { return .tooMany }
            let already = state.byAddress[address] ?? 0
            if limitByAddress > 0 && already >= limitByAddress { return .tooManyOfAddress }
            state.open += 1
            state.byAddress[address] = already + 1
            return .taken
        }
    }

    /// Returns false if the connection has to be closed at once; otherwise ``endRejection()`` follows.
    func beginRejection() -> Bool {
        state.withLock { state in
            guard state.rejected < rejectedMax else { return false }
            state.rejected += 1
            return true
        }
    }

    func endRejection() { state.withLock { $0.rejected -= 1 } }

    func close(_ address: String) {
        state.withLock { state in
            state.open -= 1
            let left = (state.byAddress[address] ?? 1) - 1
            state.byAddress[address] = left == 0 ? nil : left
        }
    }
}
