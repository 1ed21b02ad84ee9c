import LogCatalog
import LogModel
import LogScan
import LogSegments

/// Reads each tenant's key for masked entries from a catalog. Blocks.
public typealias TagKeyReader = @Sendable (any RuleCatalog) throws(StorageError) -> @Sendable (_ tenant: String) -> [UInt8]?

/// When an acknowledged push is on stable storage.
public enum WALSync: Equatable, Sendable {
    /// fdatasync before every acknowledgement (group commit): survives power loss.
    case always
    /// fdatasync at least every so many nanoseconds: survives kill -9; power loss may take the last interval.
    case interval(Int64)
    /// The kernel decides: survives kill -9 only.
    case off
}

/// Settings of the store. Sizes in bytes, durations in nanoseconds.
public struct StorageOptions: Sendable {
    public var walSync: WALSync = .always
    /// The head is flushed to segments when its entries and labels take so much memory.
    public var headBytesMax = 64 << 20
    /// … or when its oldest entry came so long ago.
    public var headAgeMax: Int64 = 15 * 60 * Timestamp.nanosecondsPerSecond
    /// Heads that wait for their flush; behind them pushes wait, then are refused.
    public var sealedHeadsMax = 2
    /// Bytes of pushes that wait for the write-ahead log; beyond them pushes are refused.
    public var queueBytesMax = 64 << 20
    /// The minimum average interval between WAL objects in a bucket.
    public var logObjectInterval: Int64 = 250_000_000
    /// The maximum number of unused intervals that are saved for a burst of WAL objects.
    public var logObjectBurstMax = 240
    /// A WAL object is written at once when this many bytes of entries wait.
    public var logObjectFullBytes = 768 << 10
    /// A WAL object is put a second time when the first request takes so long; nil: never.
    public var logHedgeAfter: Int64? = 500_000_000
    /// The maximum size of a WAL object with several pushes.
    public var logObjectBytesMax = 8 << 20
    /// The unflushed entries of peers that are cached between queries.
    public var othersBytesMax = 512 << 20
    public var segments = SegmentOptions()
    /// The threads that encode the blocks of a flush.
    public var flushThreads = 1
    /// So many neighbouring segments of one level become one of the next.
    public var mergeSegmentsMin = 8
    /// A merged segment holds at most so many raw bytes.
    public var mergeBytesMax = 2 << 30
    /// Above so many raw bytes, a merge must not spread a segment over more than `mergeSpanMax` (decision 0048).
    public var mergeWideBytesMax = 64 << 20
    public var mergeSpanMax: Int64 = 3600 * .nanosecondsPerSecond
    /// A day is finished when it is over and has had no new segment for so long.
    public var daySettleTime: Int64 = 600 * .nanosecondsPerSecond
    /// Concurrent reads from a bucket.
    public var readRequestsMax = 64
    /// How often merging, retention and head age are looked at.
    public var maintenanceInterval: Int64 = 5 * Timestamp.nanosecondsPerSecond
    /// Pushes are refused (503) when the disk has less than this left.
    public var diskReserveBytes = 256 << 20
    /// Directories of open segments kept in memory.
    public var directoryCacheBytes = 64 << 20
    /// Pieces of blocks, checked and unpacked, kept for the next query.
    public var blockCacheBytes = 128 << 20
    /// Counts the directories of open segments, whether the cache or a query holds them.
    public var readMemory = MemoryPool()
    /// Counts flushes and merges. A merge may use the limit minus `headBytesMax`.
    public var maintenanceMemory = MemoryPool()
    /// The maximum number of file descriptors for segments.
    public var openSegmentsMax = 256
    /// Pushes wait so long for a full head's flush before they are refused.
    public var roomWaitMax: Int64 = 5 * Timestamp.nanosecondsPerSecond
    /// The delay between retiring an object in a bucket and deleting it; longer than the longest query. 0 means that segments are on the local
    /// disk, where they are deleted as soon as no query reads them.
    public var orphanGrace: Int64 = 0
    /// How long after its deletion a delayed or repeated upload can bring a WAL object back.
    public var lateUploadMax: Int64 = 3600 * Timestamp.nanosecondsPerSecond
    /// The memory that replayed entries may take while they cannot be flushed; beyond it the store does not open.
    public var replayBytesMax = Int.max
    /// How long a shorter retention policy or a clock jump has to last before it deletes anything; 0 disables the delay.
    public var retentionGrace: Int64 = 24 * 3600 * Timestamp.nanosecondsPerSecond
    /// Finds the errors of a view with one segment or head, or returns nil if they are too many. Without it, segments get no error index.
    public var indexErrors: (@Sendable (TenantView) throws -> ErrorIndex?)?
    /// The same for the outcome summary.
    public var summarizeOutcomes: (@Sendable (TenantView) throws -> OutcomeSummary?)?
    /// Called before the first flush or merge, which without the keys would keep the unmasked retry of a masked entry.
    public var readTagKeys: TagKeyReader?
    /// Background flush, merge and retention; tests that turn the clock call them by hand.
    public var background = true

    public init() {}
}
