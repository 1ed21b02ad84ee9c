import LogModel
import LogWAL

/// One generation of entries in memory: what stands in certain files of the write-ahead log and in no segment.
public struct Head: Sendable {
    /// Counts up with each head.
    public let generation: UInt64
    /// Log files up to this number hold the entries; flushing them all frees those files.
    public var lastLog: UInt64
    /// How much of that file does.
    public var lastLogBytes = 0
    /// The next head has more of that file: a replay has divided it.
    public var endsWithinFile = false
    /// When the first entry came; nil while empty.
    public var since: Timestamp?
    public private(set) var tenants: [String: HeadColumns] = [:]
    /// Lines and metadata.
    public private(set) var bytes = 0
    /// With labels and timestamps.
    public private(set) var memoryBytes = 0
    /// The size of its WAL records, which repeat the labels in every push.
    public var walBytes = 0
    public private(set) var rows = 0

    public init(generation: UInt64, lastLog: UInt64) {
        self.generation = generation
        self.lastLog = lastLog
    }

    public var isEmpty: Bool { rows == 0 }

    /// In the WAL, after its last entry.
    public var end: LogPlace { LogPlace(number: lastLog, length: lastLogBytes) }

    /// The WAL position that its flush commits.
    public var flushedLog: UInt64 { endsWithinFile ? lastLog - 1 : lastLog }

    /// What `storage.head_max` is compared with. It also bounds the WAL.
    public var size: Int { max(memoryBytes, walBytes / 2) }

    /// The oldest timestamp that makes a stream active. Loki's `chunk_idle_period` is as long, so a backfill of streams that had fit its
    /// limit does not crowd out live ones. The size of the head bounds the other streams.
    public static func activeSince(now: Timestamp) -> Timestamp { now.saturatingSubtract(30 * 60 * .nanosecondsPerSecond) }

    /// - Parameter end: of their write in the WAL, if peers may ask for what is new.
    public mutating func insert(_ entries: PushedEntries, tenant: String, now: Timestamp, end: LogPlace? = nil) {
        if entries.isEmpty { return }
        // A new tenant costs its dictionary entry and the headers of its arrays.
        let before = tenants[tenant]?.memoryBytes ?? -512
        if let end { tenants[tenant, default: HeadColumns()].mark(end: end) }
        tenants[tenant, default: HeadColumns()].append(entries, activeSince: Self.activeSince(now: now))
        memoryBytes += (tenants[tenant]?.memoryBytes ?? 0) - before
        bytes += entries.byteCount
        rows += entries.count
        if since == nil { since = now }
    }
}
