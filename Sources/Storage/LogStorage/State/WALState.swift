import LogHead
import LogModel

/// The entries that are in this node's WAL and in no segment, and the progress of their flush.
struct WALState {
    typealias FlushWaiter = (generation: UInt64, done: @Sendable (StorageError?) -> Void)

    /// Accepts new entries.
    var active: Head
    /// Waiting for their flush, oldest first.
    private(set) var sealed: [Head] = []
    /// The catalog records that WAL files up to this number are in segments.
    private(set) var flushedLog: UInt64
    private(set) var flushedGeneration: UInt64 = 0
    /// The last head with entries of WAL files that the catalog wrongly calls flushed, or 0.
    var leftoverGeneration: UInt64 = 0
    var flushed = FlushedHeads()
    /// Why the last flush failed; nil if it succeeded.
    var flushFailure: String?
    /// The backoff after a failed flush, in nanoseconds.
    var flushRest: Int64 = 0
    var flushWaiters: [FlushWaiter] = []

    init(flushedLog: UInt64) {
        self.flushedLog = flushedLog
        active = Head(generation: 1, lastLog: flushedLog)
    }

    /// Oldest first.
    var heads: [Head] { sealed + [active] }

    var needsLeftoverFiles: Bool { flushedGeneration < leftoverGeneration }

    var memoryBytes: Int { sealed.reduce(active.memoryBytes) { $0 + $1.memoryBytes } }

    mutating func seal(lastLog: UInt64) {
        sealed.append(active)
        active = Head(generation: active.generation + 1, lastLog: lastLog)
    }

    /// Releases the oldest sealed head after its flush is committed.
    mutating func completeFlush() -> Head {
        let head = sealed.removeFirst()
        (flushedGeneration, flushedLog, flushFailure, flushRest) = (head.generation, max(flushedLog, head.flushedLog), nil, 0)
        return head
    }

    /// Continues after a position that the reconciler has committed, so that WAL file numbers are not reused.
    mutating func skip(to position: UInt64) {
        (flushedLog, active.lastLog) = (max(flushedLog, position), max(active.lastLog, position))
    }
}
