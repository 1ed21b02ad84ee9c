import LogCatalog
import LogModel
import ServerConfig
import StoreTools

/// The files of a backup location that describe the store as it is now.
extension StoreBackups {
    /// Returns whether the location has backups of this store, and no other instance uses it.
    ///
    /// A replacement uses it as soon as its predecessor is known to have stopped, or its heartbeat
    /// has expired. It becomes the location's writer only later, with its first backup or lease.
    func isUsed(by writer: BackupWriter) throws -> Bool {
        let storeID = try StoreOwner.read(directory: config.storage.directory)?.store
        guard let user = try repository.writer, try repository.storeID == storeID
        else { return false }
        if user.id == writer.id { return true }
        if try user.presence(ofStore: storeID) == .running { return false }
        guard let last = try repository.lastHeartbeat(), last.isLive(at: clock.now()),
            last.writer.id != writer.id, !last.writer.isCluster(in: config.storage.store)
        else { return true }
        let presence = try repository.presence(of: last.writer, at: clock.now())
        return presence == .stopped || presence == .gone
    }

    /// Returns whether this server has written to the location until now.
    func isKeptCurrent(by writer: BackupWriter) throws -> Bool {
        guard let last = try repository.heartbeat(of: writer) else { return false }
        return last.isFromServer && last.isLive(at: clock.now())
    }

    /// Throws if a copy that may be a test would bring its own users, tokens or receivers into the
    /// location of its original.
    func verifyNoAlteredCopy() throws {
        guard let user = try repository.writer else { return }
        let rules = try currentRules()
        guard let original = try Original(in: rules), original.wasAlive, !rules.isPassive,
            original.isAltered(in: rules), !original.isTheCopy(user)
        else { return }
        throw StorageError(
            .cannotOpen,
            "this copy has changed its users, tokens or receivers, so it does not take over "
                + "\(repository.location): run `sigyn activate` if it replaces its original")
    }

    private func currentRules() throws -> RuleState {
        try config.catalog.store.isEmpty
            ? SQLiteCatalog.readRules(path: config.storage.directory + "/catalog.sqlite")
            : StoreAdmin(config, clock: clock).records()
    }

    private func isRunning(_ writer: BackupWriter) throws -> Bool {
        try config.catalog.store.isEmpty
            ? writer.presence == .running
            : !StoreAdmin(config, clock: clock).catalog().others.isEmpty
    }

    /// Describes the consequence if a running server does not write to its location; else nil.
    private func neglect(by writer: BackupWriter) throws -> String? {
        guard try repository.writer?.id == writer.id,
            try repository.lastHeartbeat()?.isLive(at: clock.now()) != true, try isRunning(writer)
        else { return nil }
        return "the server does not write to \(repository.location), so a restore from there "
            + "cannot know of later revocations, and stops for a confirmation; give the server's "
            + "user write access (ownership, ReadWritePaths of its unit, or IAM)"
    }

    /// Describes the first location of `sigyn backup` that the running server does not write to.
    public static func neglectedLocation(_ config: Config, rules: RuleState, clock: WallClock)
        throws -> String?
    {
        let writer = config.backupWriter(rules: rules)
        for place in try BackupPlace.listed(in: rules) {
            if let text = try place.open(config, clock: clock).neglect(by: writer) { return text }
        }
        return nil
    }

    func recordHeartbeat(of writer: BackupWriter, isFromServer: Bool = true) throws {
        let now = clock.now()
        let until = now.saturatingAdd(config.heartbeatLifetime(inBucket: isInBucket))
        let time = isFromServer ? now : 0
        try repository.record(BackupHeartbeat(writer: writer, time: time, until: until))
    }

    /// - Returns: false if the location has no backup yet.
    func recordAccess() throws -> Bool {
        try repository.recordAccess(of: catalogSource(), at: Self.name(at: clock.now()))
    }

    /// Asks the store's servers to keep this location current, after a backup by hand.
    ///
    /// - Returns: warnings about files that the server cannot read or write.
    public func announceToServers() throws -> [String] {
        let rules = try currentRules()
        let writer = config.backupWriter(rules: rules)
        let change = try place.listing(in: rules, at: clock.now())
        if change.isEmpty { return try neglect(by: writer).map { [$0] } ?? [] }
        // A copy may start before a server has noticed the location.
        if try isRunning(writer) && !isKeptCurrent(by: writer) {
            try recordHeartbeat(of: writer, isFromServer: false)
        }
        try StoreAdmin.store(change, in: config)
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
