import LogHead
import LogModel

/// Heads that were flushed a moment ago. The tails of peers poll several times a second, and must find the entries that were written and flushed
/// between two polls. Times are monotonic.
struct FlushedHeads {
    static let staysFor: Int64 = 10 * .nanosecondsPerSecond

    /// Oldest first.
    private var entries: [(head: Head, since: Int64, previousLog: UInt64)] = []
    /// Of the newest head that was added.
    private var lastLog: UInt64 = 0
    var lastTailPoll: Int64?

    var heads: [Head] { entries.map(\.head) }

    /// The last WAL file of the heads that are no longer kept; 0 if there are none.
    var forgottenLog: UInt64 { entries.first?.previousLog ?? lastLog }

    func hasTails(at now: Int64) -> Bool { lastTailPoll.map { now - $0 < Self.staysFor } ?? false }

    mutating func add(_ head: Head, headBytesMax: Int, now: Int64) {
        entries.append((head, now, exchange(&lastLog, with: head.lastLog)))
        trim(headBytesMax: headBytesMax, now: now)
    }

    /// Without a tail only small heads stay, for one that is just beginning.
    mutating func trim(headBytesMax: Int, now: Int64) {
        let hasTails = hasTails(at: now)
        var bytes = entries.reduce(0) { $0 + $1.head.memoryBytes }
        while let oldest = entries.first, now - oldest.since >= Self.staysFor || bytes > (hasTails ? 2 * headBytesMax : headBytesMax / 4) {
            if hasTails && entries.count == 1 && now - oldest.since < Self.staysFor { return }
            bytes -= entries.removeFirst().head.memoryBytes
        }
    }
}
