import LogCatalog
import LogModel

/// Schedules the checkpoints that remove ended delete and redaction requests from the journal. The delay between
/// them doubles, so that they do not fill a bucket that rejects deletions.
struct JournalPurge {
    private static let delayMin: Int64 = .nanosecondsPerSecond
    private static let delayMax: Int64 = 3600 * .nanosecondsPerSecond

    private var finishedBound: UInt64 = 0
    private var attemptedBound: UInt64 = 0
    private var delay = delayMin
    private var nextAttempt = Int64.min

    /// Returns whether an attempt is due.
    mutating func beginAttempt(before bound: UInt64, now: Int64) -> Bool {
        guard bound > finishedBound, now >= nextAttempt else { return false }
        delay = bound == attemptedBound ? min(2 * delay, Self.delayMax) : Self.delayMin
        attemptedBound = bound
        nextAttempt = now.saturatingAdd(delay)
        return true
    }

    mutating func finish(before bound: UInt64) {
        finishedBound = bound
        nextAttempt = .min
    }
}

extension JournalState {
    /// Returns whether the entry cancels or completes a delete or redaction request (docs/format/rewrites.md).
    func endsErasure(_ entry: JournalEntry) -> Bool {
        let processed = entry.puttingDeletes.filter { $0.state == .processed }
        let ended = entry.removingDeletes + processed.map(\.id)
        return ended.compactMap { deletes[$0] }.contains { $0.state == .received }
    }
}
