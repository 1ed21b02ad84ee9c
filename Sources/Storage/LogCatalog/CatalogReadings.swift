import LogModel

/// Reads the catalog for requests on a thread of its own, so that they can stop waiting. Those that come during a reading share the next one.
public final class CatalogReadings: Sendable {
    private struct State {
        var requested = 0
        var begun = 0
        var done = 0
        var successes = 0
        var failure: StorageError?
        /// Since when readings have been running without a success.
        var busySince = ContinuousClock.now
    }

    /// A request waits this long for a catalog that hangs; the reading goes on with its retries.
    public static let patienceDefault: Int64 = 8 * .nanosecondsPerSecond

    private let patience: Int64
    private let follow: @Sendable () throws(StorageError) -> Void
    private let state = Monitor(State())

    public init(patience: Int64 = patienceDefault, _ follow: @escaping @Sendable () throws(StorageError) -> Void) {
        self.patience = patience
        self.follow = follow
    }

    /// The number of readings that have succeeded.
    public var successes: Int { state.withLock { $0.successes } }

    /// Returns the number of a reading that begins after this call.
    public func request() -> Int {
        let (number, isIdle) = state.withLock { state in
            if state.requested == state.done { state.busySince = .now }
            defer { state.requested = state.begun + 1 }
            return (state.begun + 1, state.requested == state.done)
        }
        if isIdle { OwnThread.start { self.run() } }
        return number
    }

    /// Blocks within the current budget.
    public func wait(for number: Int) throws(StorageError) {
        let budget = Budget.current
        let failure = try StorageError.underBudget { () throws(BudgetError) in
            try state.waitUnderBudget { state -> StorageError?? in
                if state.done >= number { return .some(state.failure) }
                // The age of the request counts, not that of this wait: requests that have queued behind each other fail together.
                guard let budget, budget.elapsed >= patience, state.busySince.duration(to: .now) >= .nanoseconds(patience) else {
                    return nil
                }
                return .some(StorageError(.unavailable, "cannot read the shared catalog: timed out, it does not respond"))
            }
        }
        if let failure { throw failure }
    }

    /// Returns after a reading that has begun after this call. Blocks within the current budget.
    public func read() throws(StorageError) { try wait(for: request()) }

    private func run() {
        var goesOn = true
        while goesOn {
            state.withLock { $0.begun += 1 }
            var failure: StorageError?
            do throws(StorageError) { try follow() } catch { failure = error }
            goesOn = state.change { state in
                (state.done, state.failure) = (state.begun, failure)
                if failure == nil {
                    state.successes += 1
                    state.busySince = .now
                }
                return state.requested > state.done
            }
        }
    }
}
