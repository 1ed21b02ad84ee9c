import Glibc
import LogModel
import LogStorage
import ObjectStores
import Rules
import ServerConfig
import ServerSupport
import StoreAdmin

/// Checks the disk and the store's background work once a second, and knows how long each has failed.
struct StorageWatch {
    struct Reading {
        var metrics: StorageMetrics
        var notReady = HealthStatus.passing
        var diskFull = HealthStatus.passing
        var diskFilling = HealthStatus.passing
        var wal = HealthStatus.passing
        var flush = HealthStatus.passing
        var merge = HealthStatus.passing
        var collection = HealthStatus.passing
        var storeAccess = HealthStatus.passing
        var damage = HealthStatus.passing
        var failover = HealthStatus.passing
    }

    private static let minute: Int64 = 60 * .nanosecondsPerSecond
    /// The annotation with the IDs of damaged segments, from which the next process learns them.
    private static let segmentsAnnotation = "sigyn_segments"
    private static let segmentsNamedMax = 100

    private let store: LogStore
    private let cluster: Cluster?
    private let config: Config
    private let clock: WallClock
    private var previous = StorageMetrics()
    /// By check, the monotonic time since which it fails.
    private var failingSince: [String: Int64] = [:]
    private var walFailures: FailureEpisode?
    private var forecast = DiskForecast()
    private var wasFillingAt: Int64?
    private var failoverAt: Int64?
    private var hasRequestedFlush = false

    init(store: LogStore, cluster: Cluster?, config: Config, clock: WallClock) {
        self.store = store
        self.cluster = cluster
        self.config = config
        self.clock = clock
    }

    /// Returns why a WAL on the local disk has no room for pushes. Blocks.
    static func lackOfSpace(in store: LogStore, _ config: Config) -> String? {
        guard config.keepsLog, let error = store.diskPlan.makeRoom(for: .push) else { return nil }
        return error.code == ENOSPC ? error.description : nil
    }

    /// Blocks on the disk.
    ///
    /// - Parameter firing: the self-alerts that fire on any node.
    mutating func read(notReadyReason: String?, firing: [Alert]) -> Reading {
        let metrics = store.metrics
        var reading = Reading(metrics: metrics)
        reading.notReady = lasting("ready", notReadyReason)
        reading.diskFull = diskFull()
        reading.diskFilling = diskFilling()
        reading.wal = wal(metrics)
        reading.flush = flush(
            metrics, isFiring: firing.contains { $0.labels["alertname"] == "SigynFlushFailing" })
        reading.merge = task("Merges or retention fail", metrics.maintenance[.compaction])
        reading.collection = task(
            "Obsolete objects cannot be deleted", metrics.maintenance[.collection])
        reading.storeAccess = storeAccess(metrics)
        reading.damage = damage(metrics, firing: firing)
        reading.failover = failover(metrics)
        previous = metrics
        return reading
    }

    /// In a cluster, a summary names its node.
    private func located(_ summary: String) -> String {
        (cluster.map { "Node \($0.session.address): " } ?? "")
            + Secret.redactingURLs(in: summary).cut(to: 1000)
    }

    private mutating func lasting(_ check: String, _ summary: String?) -> HealthStatus {
        let now = clock.monotonic()
        let since = summary == nil ? nil : failingSince[check] ?? now
        failingSince[check] = since
        guard let summary, let since else { return .passing }
        return now - since >= FailureEpisode.patience
            ? .failing(located(summary)) : .pending(located(summary))
    }

    private mutating func task(_ title: String, _ health: TaskHealth?) -> HealthStatus {
        let status = lasting(title, health?.error.map { "\(title): \($0)" })
        guard let health, health.hasSucceeded || health.failures > 0 else { return .unknown }
        return health.failures == 1 ? .unknown : status
    }

    // MARK: disk

    private mutating func diskFull() -> HealthStatus {
        let summary = Self.lackOfSpace(in: store, config).map {
            "The disk is full, so pushes are rejected: \($0). `sigyn doctor` names what fills it"
        }
        let status = lasting("disk", summary)
        guard status == .passing, config.keepsLog, let space = space() else { return status }
        // Each flush frees a little, which the next pushes take again.
        let margin = min(config.storage.diskReserve / 4, space.sizeBytes / 100)
        return space.freeBytes - config.storage.diskReserve < margin ? .unknown : .passing
    }

    /// A directory that cannot be read is reported as a failure of the WAL.
    private func space() -> FileSystemSpace? { try? FileSystemSpace(at: config.storage.directory) }

    private mutating func diskFilling() -> HealthStatus {
        guard config.keepsLog else { return .passing }
        let now = clock.monotonic()
        if forecast.isDue(at: now), let space = space() {
            // The cache yields its space, and a flush returns that of the WAL.
            let wal = SystemDisk().usage(of: config.storage.directory + "/wal").bytes
            let usable = space.freeBytes + store.diskPlan.expendableBytes + wal
            forecast.add(availableBytes: usable - config.storage.diskReserve, at: now)
        }
        guard let seconds = forecast.secondsLeft, seconds < 86_400 else {
            let isRecent = wasFillingAt.map { now - $0 < 5 * Self.minute }
            let isUncertain = isRecent ?? !forecast.isSettled
            return isUncertain ? .unknown : .passing
        }
        wasFillingAt = now
        let hours = Int(seconds / 3600) + 1
        let summary =
            "The disk of \(config.storage.directory) will be full within \(plural(hours, "hour")) at its current rate. "
            + "Enlarge it, or lower retention.period or retention.size_max"
        return .failing(located(summary))
    }

    // MARK: writes

    private mutating func wal(_ metrics: StorageMetrics) -> HealthStatus {
        let now = clock.monotonic()
        if metrics.walFailures > previous.walFailures {
            FailureEpisode.fail(&walFailures, reason: "", at: now)
        }
        if metrics.appendedRecords > previous.appendedRecords { walFailures?.succeed() }
        if walFailures?.isOver(at: now) == true { walFailures = nil }
        let directory = config.storage.directory + "/wal"
        if config.keepsLog && access(directory, W_OK) != 0 {
            return lasting(
                "wal", "Cannot write to \(directory): \(String(cString: strerror(errno)))")
        }
        // Writes to a deleted file succeed. A flush saves the entries from memory, and begins a new
        // file.
        let needsFiles = config.keepsLog && metrics.headEntries > 0
        if needsFiles && (try? SystemDisk().list(directory))?.isEmpty == true {
            store.requestFlush()
            return lasting(
                "wal",
                "The files in \(directory) were deleted, so a crash would lose acknowledged lines")
        }
        let summary =
            "WAL writes fail or hang, so pushes are rejected. The server's log has the cause"
        let status = lasting("wal", walFailures?.streakStart == nil ? nil : summary)
        if store.isWALFailing || walFailures?.isLasting == true {
            return .failing(located(summary))
        }
        let isUncertain = walFailures != nil || metrics.appendedRecords == 0
        return status == .passing && isUncertain ? .unknown : status
    }

    private mutating func flush(_ metrics: StorageMetrics, isFiring: Bool) -> HealthStatus {
        let status = task("Flushes fail", metrics.flush)
        guard status == .unknown && metrics.flush.failures == 0 else { return status }
        if metrics.headEntries == 0 { return .passing }
        // After a restart, the next flush would show only much later whether the cause is gone.
        if isFiring && !exchange(&hasRequestedFlush, with: true) { store.requestFlush() }
        return .unknown
    }

    private mutating func storeAccess(_ metrics: StorageMetrics) -> HealthStatus {
        let status = task("The bucket or the catalog cannot be used", metrics.maintenance[.catalog])
        let problem = cluster?.health.problems.first {
            [.bucketRead, .bucketWrite, .catalog].contains($0)
        }
        return problem.map {
            .failing(located("Cannot \($0.rawValue). The server's log has the cause"))
        } ?? status
    }

    private func damage(_ metrics: StorageMetrics, firing: [Alert]) -> HealthStatus {
        let named = firing.compactMap { $0.annotation(Self.segmentsAnnotation) }
        store.damage.recall(named.flatMap { $0.split(separator: " ") }.compactMap { UInt64($0) })
        guard metrics.damagedObjects > 0 else {
            return store.damage.isSettled ? .passing : .unknown
        }
        let damaged = store.damage.damagedSegments.sorted()
        let ids = damaged.prefix(Self.segmentsNamedMax).map(String.init)
        let summary =
            "Stored data is corrupt or missing (\(plural(metrics.damagedObjects, "object"))), so queries fail or lack lines. "
            + "`sigyn check --deep` names it"
        let details =
            ids.isEmpty ? [] : [Label(Self.segmentsAnnotation, ids.joined(separator: " "))]
        return .failing(summary, details: details)
    }

    private mutating func failover(_ metrics: StorageMetrics) -> HealthStatus {
        let now = clock.monotonic()
        if metrics.logsTakenOver > previous.logsTakenOver { failoverAt = now }
        guard let failoverAt, now - failoverAt < 5 * Self.minute else { return .passing }
        return .failing(
            located("Another node has died without a shutdown, and this one has recovered its WAL"))
    }
}
