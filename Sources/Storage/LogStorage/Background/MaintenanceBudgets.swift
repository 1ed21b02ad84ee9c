import LogModel
import Synchronization

/// The budgets of flushes and merges, of which at most one each runs at a time. An erasure counts as a merge.
///
/// What was acknowledged must always be flushed, so their memory is counted but never denied; ``MergePlan`` admits only merges that fit.
final class MaintenanceBudgets: Sendable {
    enum Kind: Sendable { case flush, merge }

    private struct State {
        var merge: Budget?
        var isStopping = false
        var timeouts: [Kind: Int] = [:]
    }

    private let pool: MemoryPool
    private let state = Mutex(State())
    /// The running merge and then those that wait. They take turns, so that a long erasure and compaction do not starve each other.
    private let mergeQueue = Monitor<[Int]>([])
    private let tickets = Atomic(0)

    private static let stopPollInterval: Int64 = 100_000_000

    init(pool: MemoryPool) { self.pool = pool }

    /// The deadline is ten minutes plus a second for each 100 KB. It doubles after every timeout, so that slow storage delays the work but
    /// cannot prevent it.
    static func timeout(rawBytes: Int, timeouts: Int) -> Int64 {
        Int64(600 + rawBytes / 100_000).saturatingMultiply(by: .nanosecondsPerSecond << min(timeouts, 20))
    }

    /// - Parameter isStopping: ends the wait for the turn of a merge, with ``BudgetError/cancelled``.
    func run<T>(_ kind: Kind, memoryBytes: Int = 0, rawBytes: Int, isStopping: () -> Bool = { false }, _ body: () throws -> T) throws -> T {
        guard kind == .merge else { return try runNow(kind, memoryBytes: memoryBytes, rawBytes: rawBytes, body) }
        let ticket = tickets.wrappingAdd(1, ordering: .relaxed).newValue
        mergeQueue.withLock { $0.append(ticket) }
        defer { mergeQueue.change { $0.removeAll { $0 == ticket } } }
        while mergeQueue.wait(nanoseconds: Self.stopPollInterval, { $0.first == ticket ? true : nil }) == nil {
            if isStopping() { throw BudgetError.cancelled }
        }
        return try runNow(kind, memoryBytes: memoryBytes, rawBytes: rawBytes, body)
    }

    private func runNow<T>(_ kind: Kind, memoryBytes: Int, rawBytes: Int, _ body: () throws -> T) throws -> T {
        let budget = state.withLock { state in
            let timeout = Self.timeout(rawBytes: rawBytes, timeouts: state.timeouts[kind] ?? 0)
            let budget = Budget(pool: pool, timeout: timeout, isEssential: true)
            if kind == .merge {
                state.merge = budget
                if state.isStopping { budget.stop(.cancelled) }
            }
            return budget
        }
        budget.memory.charge(memoryBytes)
        defer {
            state.withLock { state in
                if state.merge === budget { state.merge = nil }
                if budget.nanosecondsLeft == 0 { state.timeouts[kind, default: 0] += 1 }
            }
        }
        return try Budget.$current.withValue(budget, operation: body)
    }

    /// Cancels the running merge and later ones. Flushes go on: a shutdown waits for them.
    func cancelMerges() {
        state.withLock { state in
            state.isStopping = true
            state.merge?.stop(.cancelled)
        }
    }
}
