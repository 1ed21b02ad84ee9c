import LogCatalog
import LogModel
import ServerConfig
import StoreTools

/// The files of a backup location that describe the store as it is now.
extension StoreBackups {
    /// Returns whether the location has backups of this store, and no other instance uses it.
    ///
    /// - Parameter isCopy: the store only stands in for its original, and inherits no location.
    func isUsed(by writer: BackupWriter, isCopy: Bool) throws -> Bool {
        guard let user = try repository.writer,
            try repository.storeID == StoreOwner.read(directory: config.storage.directory)?.store
        else { return false }
        return user.id == writer.id || !isCopy && user.presence == .gone
    }

    func recordHeartbeat(of writer: BackupWriter) throws {
        let now = clock.now()
        let until = now.saturatingAdd(config.heartbeatLifetime(inBucket: isInBucket))
        try repository.record(BackupHeartbeat(writer: writer, time: now, until: until))
    }

    /// - Returns: false if the location has no backup yet.
    func recordAccess() throws -> Bool {
        try repository.recordAccess(of: catalogSource(), at: Self.name(at: clock.now()))
    }

    /// Asks the store's servers to keep this location current, after a backup by hand.
    ///
    /// - Returns: warnings about files that the server's user cannot read.
    public func announceToServers() throws -> [String] {
        let shared = try config.catalog.store.isEmpty ? nil : StoreAdmin(config, clock: clock)
        let path = config.storage.directory + "/catalog.sqlite"
        let rules = try shared?.records() ?? SQLiteCatalog.readRules(path: path)
        let change = try place.listing(in: rules, at: clock.now())
        if change.isEmpty { return [] }
        try StoreAdmin.store(change, in: config)
        // A copy may start before a server has noticed the location.
        let writer = config.backupWriter(rules: rules)
        let isRunning = try shared.map { try !$0.catalog().others.isEmpty }
        if isRunning ?? (writer.presence == .running) { try recordHeartbeat(of: writer) }
        return isInBucket ? [] : giveToServerUser(repository.location)
    }
}

extension Config {
    /// For how long after a heartbeat in a backup location a copy takes its original for alive.
    /// Each one in a bucket is a billed request.
    func heartbeatLifetime(inBucket: Bool) -> Int64 {
        let second = Int64.nanosecondsPerSecond
        let lifetime = min((inBucket ? 60 : 30) * second, backup.leaseTime)
        return catalog.store.isEmpty
            ? lifetime : min(lifetime, max(3 * second, 2 * cluster.deadAfter))
    }
}
