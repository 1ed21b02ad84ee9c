import AWS
import Delivery
import HTTPTransport
import LogModel
import ObjectStores

extension Config {
    /// Nil: segments lie in the data directory.
    ///
    /// - Throws: ``ObjectStoreError`` when the place or how to get there is not usable; the bucket itself is not asked.
    /// - Parameter isCached: through the cache on disk, where one is configured.
    public func segmentStore(isCached: Bool = true) throws(ObjectStoreError) -> (any DeletableStore)? {
        if isCached { try clearUnusedCaches() }
        if storage.store.isEmpty { return nil }
        var options = s3Options
        // The WAL and the catalog are small and short-lived, so they stay in the standard class.
        options.writing.storageClass = s3.storageClass == "STANDARD" ? nil : s3.storageClass
        let store = try S3Store(S3Location(parsing: storage.store), options)
        if s3.cacheSize == 0 || !isCached { return store }
        do throws(DiskError) {
            let cache = try PageCache(disk: SystemDisk(), folder: cacheFolder, location: storage.store, bytesMax: s3.cacheSize)
            return CachedStore(store, cache: cache)
        } catch { throw ObjectStoreError(.unavailable, "cannot use the object cache (s3.cache_directory): \(error)") }
    }

    private var defaultCacheFolder: String { storage.directory + "/cache" }
    public var cacheFolder: String { s3.cacheDirectory.isEmpty ? defaultCacheFolder : s3.cacheDirectory }

    /// Removes the pages that earlier settings have left, which no delete request would reach.
    private func clearUnusedCaches() throws(ObjectStoreError) {
        var unused = [cacheFolder, defaultCacheFolder]
        if !storage.store.isEmpty && s3.cacheSize > 0 { unused.removeAll { SystemDisk().isSameFile($0, cacheFolder) } }
        for folder in unused where SystemDisk().isDirectory(folder) {
            do throws(DiskError) { try PageCache.clear(folder: folder, on: SystemDisk()) } catch {
                throw ObjectStoreError(.unavailable, "cannot clear the unused object cache \(folder), check its permissions: \(error)")
            }
        }
    }

    /// Returns the bucket without its cache, or the data directory.
    public func uncachedSegmentStore() throws(ObjectStoreError) -> any DeletableStore {
        try segmentStore(isCached: false) ?? DiskStore(disk: SystemDisk(), root: storage.directory)
    }

    /// Returns the bucket for commands that read single objects; nil if segments are in the data directory.
    public func readableBucket() throws(ObjectStoreError) -> (any ObjectStore)? { try segmentStore(isCached: false) }

    /// How the bucket is talked to.
    public var s3Options: S3Options {
        var options = S3Options()
        options.region = s3.region.isEmpty ? nil : s3.region
        options.endpoint = s3.endpoint.isEmpty ? nil : s3.endpoint
        options.addressing = S3Client.Addressing(rawValue: s3.addressing)
        options.tls = TLSOptions(caFile: s3.caFile.isEmpty ? nil : s3.caFile)
        options.connectionsMax = s3.connectionsMax
        options.timeoutSeconds = Double(s3.timeout) / 1e9
        options.stallSeconds = max(1, Int(s3.stallTimeout / .nanosecondsPerSecond))
        options.retry.attemptsMax = s3.attemptsMax
        options.hedgeAfterSeconds = s3.hedgeAfter == 0 ? nil : Double(s3.hedgeAfter) / 1e9
        options.partBytes = s3.partSize
        options.requiresConditions = !catalog.store.isEmpty
        options.writing.kmsKeyID = s3.kmsKeyID.isEmpty ? nil : s3.kmsKeyID
        options.writing.encryption = !s3.kmsKeyID.isEmpty ? "aws:kms" : s3.encryption == "bucket" ? nil : s3.encryption
        options.writing.sendsChecksums = s3.contentMD5
        return options
    }
}
