/// A background loop that runs once in each maintenance interval.
public enum MaintenanceTask: String, Sendable, CaseIterable {
    case compaction, catalog, collection
}

/// Counters since the start, and gauges of this moment.
public struct StorageMetrics: Sendable, Equatable {
    // Counters
    public var appendedRecords = 0
    public var appendedEntries = 0
    public var appendedBytes = 0
    public var walBytesWritten = 0
    public var walSyncs = 0
    public var walFailures = 0
    public var walDamagedRanges = 0
    public var flushes = 0
    public var flushFailures = 0
    public var flushedRawBytes = 0
    public var flushedStoredBytes = 0
    public var merges = 0
    public var mergeFailures = 0
    public var mergedSegments = 0
    public var expiredSegments = 0
    /// Deleted or rewritten for the size limit.
    public var evictedSegments = 0
    public var evictedBytes = 0
    /// Evicted before the end of a retention period.
    public var earlyEvictedSegments = 0
    /// Written anew without rows that had expired or were deleted.
    public var rewrittenSegments = 0
    public var refusedAppends = 0
    /// Of servers that did not answer any more.
    public var logsTakenOver = 0
    /// Retired objects that were deleted.
    public var orphansDeleted = 0
    public var maintenancePasses: [MaintenanceTask: Int] = [:]
    /// By the name of their ``DerivedCache/Fallback``.
    public var indexFallbacks: [String: Int] = [:]
    // Gauges
    /// Those whose last pass has failed.
    public var failingTasks: [MaintenanceTask] = []
    public var errorIndexBacklog = 0
    /// The CPU time of flushes and merges that has gone into outcome summaries.
    public var outcomeSummarySeconds = 0.0
    public var headBytes = 0
    public var headEntries = 0
    public var headStreams = 0
    public var sealedHeads = 0
    public var queuedBytes = 0
    public var segments = 0
    public var segmentBytes = 0
    public var segmentRawBytes = 0
    public var segmentRows = 0
    public var retiredSegments = 0
    public var damagedObjects = 0
    public var retentionHeldBytes = 0
    public var isSizeLimitExceeded = false
    public var readsRunning = 0
    public var readsWaiting = 0
    public var peerCacheBytes = 0

    public init() {}
}
