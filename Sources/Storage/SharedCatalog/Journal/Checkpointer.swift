import LogCatalog
import LogModel
import Synchronization

/// Writes checkpoints and cleans up the journal, one at a time and without the catalog's lock. A failure does not fail the commit that has
/// triggered it, but the journal grows until a checkpoint succeeds.
final class Checkpointer: Sendable {
    private struct State {
        var isRunning = false
        var next: JournalState?
        var isInBackground = false
        var onFailure: @Sendable (CatalogError) -> Void = { _ in }
    }

    private let storage: JournalStorage
    private let interval: UInt64
    private let state = Mutex(State())

    init(_ storage: JournalStorage, every interval: UInt64) { (self.storage, self.interval) = (storage, interval) }

    func configure(inBackground: Bool, onFailure: @escaping @Sendable (CatalogError) -> Void) {
        state.withLock { ($0.isInBackground, $0.onFailure) = (inBackground, onFailure) }
    }

    /// - Parameter journal: the state after a commit of this process.
    func committed(_ journal: JournalState, isForced: Bool) {
        guard isForced || JournalStorage.isCheckpointDue(journal, every: interval) else { return }
        let (wasRunning, isInBackground) = state.withLock { state in
            state.next = journal
            return (exchange(&state.isRunning, with: true), state.isInBackground)
        }
        if wasRunning { return }
        if isInBackground { OwnThread.start { self.run() } } else { run() }
    }

    private func run() {
        while let journal = next() {
            do throws(CatalogError) { try storage.checkpoint(journal) } catch { state.withLock { $0.onFailure }(error) }
        }
    }

    private func next() -> JournalState? {
        state.withLock { state in
            state.isRunning = state.next != nil
            return state.next.take()
        }
    }
}
