import LogModel
import LogSegments
import LogStorage

extension Config {
    /// What the store is opened with.
    public var storageOptions: StorageOptions {
        var options = StorageOptions()
        options.walSync =
            switch wal.sync {
            case "interval": .interval(wal.syncInterval)
            case "off": .off
            default: .always
            }
        options.headBytesMax = storage.headMax
        options.headAgeMax = storage.headAgeMax
        options.sealedHeadsMax = storage.headsWaitingMax
        options.queueBytesMax = storage.pushQueueMax
        options.segments.blockBytes = storage.blockSize
        // An encoder needs about six times its block, out of the memory that is planned for a flush.
        options.flushThreads = max(1, min(Resources.current.cores, storage.headMax / max(1, storage.blockSize) / 6))
        options.segments.compressionLevel = Int32(storage.compressionLevel)
        options.mergeSegmentsMin = storage.mergeSegmentsMin
        options.mergeBytesMax = storage.mergeMax
        options.maintenanceInterval = storage.maintenanceInterval
        options.directoryCacheBytes = storage.directoryCache
        options.blockCacheBytes = storage.blockCache
        options.diskReserveBytes = storage.diskReserve
        options.logObjectInterval = wal.objectInterval
        options.logObjectFullBytes = wal.objectFull
        options.logHedgeAfter = s3.hedgeAfter == 0 ? nil : options.logHedgeAfter.map { min($0, s3.hedgeAfter) }
        options.daySettleTime = storage.daySettleTime
        options.logObjectBytesMax = wal.objectMax
        options.othersBytesMax = cluster.headsMax
        options.orphanGrace = storage.store.isEmpty ? 0 : s3.orphanGrace
        options.retentionGrace = retention.gracePeriod
        if memory.max > 0 { options.replayBytesMax = memory.max / 3 * 2 }
        return options
    }
}
