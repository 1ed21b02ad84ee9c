import LogCatalog
import LogModel
import Logging
import ServerConfig
import ServerSupport
import StoreTools

/// Keeps the heartbeat and the current users, tokens and receivers in each backup location of an
/// active store (decision 0116).
public final class BackupLocationUpdater: Sendable {
    private typealias Records = [CatalogRecord.Key: CatalogRecord]

    private struct State {
        /// The number of changes that this node has made, and of those that a round has covered.
        var changes = 0
        var covered = 0
        /// The last change for which its request has ceased to wait.
        var overdue = 0
        var isStarted = false
        /// A copy that has seen its original alive may be a test, and so records only its changes.
        var isStandingIn = false
        var recordedChanges: [BackupPlace: RecordChange] = [:]
        var recorded: [BackupPlace: Records] = [:]
        var nextHeartbeat: [BackupPlace: Int64] = [:]
        var failures: [BackupPlace: String] = [:]
    }

    private static let changeTimeout = 5 * Int64.nanosecondsPerSecond

    private let config: Config
    private let clock: WallClock
    private let log: Logger
    private let read: @Sendable () throws -> RuleState
    private let commit: @Sendable (RuleChange) throws -> Void
    private let task = PeriodicTask()
    private let state = Monitor(State())

    /// - Parameters:
    ///   - read: returns the catalog's current records.
    ///   - commit: changes them.
    public init(
        _ config: Config, clock: WallClock, log: Logger,
        read: @escaping @Sendable () throws -> RuleState,
        commit: @escaping @Sendable (RuleChange) throws -> Void
    ) {
        self.config = config
        self.clock = clock
        self.log = log
        self.read = read
        self.commit = commit
    }

    /// Why `backup.location` is not current; nil if it is.
    var failure: String? {
        let place = BackupPlace(config.backup.location)
        return state.withLock { $0.failures[place] }
    }

    /// For the response to a change, after ``recordChange()``. Any user may read them.
    public var warnings: [String] {
        var warnings: [String] = []
        if state.withLock({ $0.isStandingIn }) {
            warnings.append(
                "this server is a restored copy, so its original will lack the change if it "
                    + "returns: run `sigyn activate` if this copy replaces it")
        }
        if state.withLock({ !$0.failures.isEmpty || $0.overdue > $0.covered }) {
            warnings.append(
                "the change is in effect, but not yet recorded in a backup location, so a restore "
                    + "from there would lack it: the server retries, and logs any failure")
        }
        return warnings
    }

    /// - Parameters:
    ///   - isResponsible: whether this node writes the cluster's heartbeat at present.
    ///   - onChange: called when a location begins or ceases to fail.
    func start(
        isResponsible: @escaping @Sendable () -> Bool, onChange: @escaping @Sendable () -> Void
    ) -> PeriodicTask {
        state.withLock { $0.isStarted = true }
        return task.start(after: 0) { [self] in
            let before = state.withLock { $0 }
            if isResponsible() || before.changes > before.covered || !before.failures.isEmpty {
                updateAll()
            }
            let failing = state.change { state in
                state.covered = before.changes
                return Set(state.failures.keys)
            }
            if failing != Set(before.failures.keys) { onChange() }
            return config.heartbeatLifetime(inBucket: false) / 3
        }
    }

    /// Begins a round now.
    public func wake() { task.wake() }

    /// Writes a change of users, tokens or receivers to the locations. It waits a few seconds at
    /// most: a revocation must not fail because a location does, and later rounds try again.
    public func recordChange() async {
        let change = state.withLock { state -> Int? in
            state.changes += 1
            return state.isStarted ? state.changes : nil
        }
        guard let change else { return }
        task.wake()
        await Blocking.runDedicated { [state] () throws(Never) in
            _ = state.wait(nanoseconds: Self.changeTimeout) { $0.covered >= change ? true : nil }
        }.get()
        state.withLock { $0.overdue = max($0.overdue, change) }
    }

    private func updateAll() {
        let rules: RuleState
        let places: [BackupPlace]
        let isStandingIn: Bool
        do {
            rules = try read()
            places = BackupPlace.configured(in: config, and: try BackupPlace.listed(in: rules))
            isStandingIn = try Original(in: rules)?.wasAlive == true
            state.withLock { $0.isStandingIn = isStandingIn }
            if places.isEmpty { return }
            if !isStandingIn { try extendHistory(of: rules) }
        } catch {
            return log.warning(
                "cannot update the backup locations, retrying", metadata: ["error": "\(error)"])
        }
        state.withLock { $0.failures = $0.failures.filter { places.contains($0.key) } }
        for place in places {
            var failure: String?
            do {
                try isStandingIn
                    ? recordChanges(in: place, rules: rules) : update(place, rules: rules)
            } catch {
                failure = "cannot record revocations in \(place.location): \(error)"
            }
            let previous = state.withLock { exchange(&$0.failures[place], with: failure) }
            if let failure, previous == nil { log.warning("\(failure)") }
        }
    }

    /// Marks a new state in the catalog before any location has it.
    private func extendHistory(of rules: RuleState) throws {
        let history = AccessHistory(in: rules)
        let next = history.reaching(AccessRecords.checksum(of: rules), at: clock.now())
        if next == history { return }
        do { try commit(next.replacing(history)) } catch let error as CatalogError
            where error.message == CatalogError.changedConcurrently.message
        {
            try extendHistory(of: read())
        }
    }

    private static func recordsToWrite(in rules: RuleState) -> Records {
        let locations = AccessState.locations(in: rules).map { ($0.key, $0) }
        return AccessState.records(in: rules).merging(locations) { $1 }
    }

    /// Writes what a copy has changed while it stands in.
    private func recordChanges(in place: BackupPlace, rules: RuleState) throws {
        guard let original = try Original(in: rules) else { return }
        let changes = original.standInChanges(in: rules)
        if state.withLock({ $0.recordedChanges[place] ?? RecordChange() }) == changes { return }
        let backups = try place.open(config, clock: clock)
        guard try backups.repository.storeID == original.storeID else {
            if place != original.place { return }
            throw StorageError(.unavailable, "it has no backups of this store")
        }
        try backups.record(changes, ofStandIn: config.backupWriter(rules: rules))
        state.withLock { $0.recordedChanges[place] = changes }
        // Another node may have written later changes meanwhile, which this write has replaced.
        try recordChanges(in: place, rules: read())
    }

    private func update(_ place: BackupPlace, rules: RuleState) throws {
        var records = Self.recordsToWrite(in: rules)
        let isDue = state.withLock {
            $0.recorded[place] != records || clock.monotonic() >= $0.nextHeartbeat[place] ?? .min
        }
        guard isDue else { return }
        let backups = try place.open(config, clock: clock)
        let writer = config.backupWriter(rules: rules)
        guard try backups.isUsed(by: writer) else { return }
        // The location may have been emptied, or be another disk at the same mount point.
        if try !backups.isKeptCurrent(by: writer) { state.withLock { $0.recorded[place] = nil } }
        try backups.recordHeartbeat(of: writer)
        let pause = config.heartbeatLifetime(inBucket: backups.isInBucket) / 4
        state.withLock { $0.nextHeartbeat[place] = clock.monotonic() + pause }
        if state.withLock({ $0.recorded[place] }) == records { return }
        // Another node may have written a later state meanwhile, which this write has replaced.
        while try backups.recordAccess() {
            let latest = try read()
            try extendHistory(of: latest)
            let current = Self.recordsToWrite(in: latest)
            if exchange(&records, with: current) == current {
                return state.withLock { $0.recorded[place] = current }
            }
        }
    }
}
