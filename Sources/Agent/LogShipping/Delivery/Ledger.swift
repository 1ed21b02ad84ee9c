import LogModel

/// Which of a source's batches are stored, and up to where its files are: what may be committed. Batches may be stored in any order; what
/// is behind one that is not counts for nothing.
final class Ledger: Sendable {
    private struct State {
        var offered = 0
        /// All up to here are stored.
        var stored = 0
        /// Those behind it that are.
        var done: [Int: [Int: Reached]] = [:]
        var progress: [Int: Reached] = [:]
    }

    private let state = Monitor(State())

    /// - Returns: the batch's number.
    func offered() -> Int {
        state.withLock { state in
            state.offered += 1
            return state.offered
        }
    }

    func stored(_ number: Int, _ progress: [Int: Reached]) {
        state.change { state in
            state.done[number] = progress
            while let next = state.done.removeValue(forKey: state.stored + 1) {
                state.stored += 1
                state.progress.merge(next) { $1 }
            }
        }
    }

    /// Positions stored since the last call.
    func takeProgress() -> [Int: Reached] {
        state.withLock { state in
            defer { state.progress = [:] }
            return state.progress
        }
    }

    var isSettled: Bool { state.withLock { $0.stored == $0.offered } }

    /// Waits until every batch is stored, or `isStopping` answers true.
    func settle(unless isStopping: () -> Bool) -> Bool {
        while true {
            if state.wait(nanoseconds: 100_000_000, { $0.stored == $0.offered ? true : nil }) == true { return true }
            if isStopping() { return false }
        }
    }
}
