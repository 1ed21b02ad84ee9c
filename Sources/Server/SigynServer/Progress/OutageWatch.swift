import Documents
import LogCatalog
import LogModel
import LogStorage
import ServerConfig
import ServerSupport
import Synchronization

/// Records the outages in which no push reaches this node to be rejected: downtime, a freeze, a
/// failed readiness check, and the loss of a peer.
final class OutageWatch: Sendable {
    private struct Observation {
        var time: Timestamp
        var monotonic: Int64
        var living: Set<UInt64>
    }

    private static let second = Timestamp.nanosecondsPerSecond
    private static let pauseMax = 3 * second

    private let activity: ActivityTable
    private let store: LogStore
    private let cluster: Cluster?
    private let config: Config
    private let clock: WallClock
    /// Of any group, as of the first reading of the catalog; 0 if there is none.
    private let lastEvaluation = Mutex<Timestamp?>(nil)
    /// Nil until the server accepts pushes.
    private let last = Mutex<Observation?>(nil)

    /// Create it before the documents are read.
    init(
        _ config: Config, activity: ActivityTable, documents: DocumentStore, store: LogStore,
        cluster: Cluster?, clock: WallClock
    ) {
        self.activity = activity
        self.store = store
        self.cluster = cluster
        self.config = config
        self.clock = clock
        documents.subscribe { [weak self] state in
            self?.lastEvaluation.withLock { time in
                time = time ?? state.memories.values.compactMap(Self.time(ofGroup:)).max() ?? 0
            }
        }
    }

    /// Records the downtime. Call it before the first heartbeat, which may find a peer dead.
    func observeStart() {
        observe()
        last.withLock { $0 = observation }
    }

    /// It is a task of its own, because a wait for the catalog would look like a freeze.
    func start() -> PeriodicTask { PeriodicTask().start(every: Self.second, observe) }

    /// An evaluation calls it too, because it may be the first to run after a freeze.
    func observe() {
        let obstacle = obstacle
        last.withLock { last in
            let current = observation
            let ended =
                last.map { outages(between: $0, and: current) } ?? downtime(until: current.time)
            if last != nil { last = current }
            activity.withProgress { table in
                table.noteAwake(at: clock.now())
                for outage in ended { table.outages.record(outage) }
                if !ended.isEmpty { table.hasNews = true }
                guard let obstacle else { return table.outages.close(at: current.time) }
                table.outages.record(
                    Outage(cause: obstacle, start: current.time, end: current.time, isOpen: true))
            }
        }
    }

    /// A peer has not answered, so its clients get no answer either.
    func noteSilence(of node: UInt64) {
        guard store.cluster.work.living.contains(node) else { return }
        let now = clock.now()
        let outage = Outage(cause: .failover, start: now - Outage.batchTime, end: now)
        activity.withProgress { $0.outages.record(outage) }
    }

    private var observation: Observation {
        Observation(
            time: clock.now(), monotonic: clock.monotonic(), living: Set(store.cluster.work.living))
    }

    private var obstacle: Outage.Cause? {
        if store.failures[.diskSpace].isFailing { return .diskFull }
        if store.retention.sizeLimitExcess != nil { return .sizeLimit }
        return store.fault != nil || cluster?.notReadyReason(store) != nil ? .unavailable : nil
    }

    private func downtime(until now: Timestamp) -> [Outage] {
        guard let start = lastEvaluation.withLock({ $0 }), start > 0 else { return [] }
        let lastPush = activity.lastSavedPush
        return [Outage(cause: .downtime, start: min(max(start, lastPush), now), end: now)]
    }

    private func outages(between previous: Observation, and current: Observation) -> [Outage] {
        var outages: [Outage] = []
        let pause = current.monotonic - previous.monotonic
        if pause > Self.pauseMax {
            let start = current.time.saturatingSubtract(pause)
            outages.append(Outage(cause: .freeze, start: start, end: current.time))
        }
        if !previous.living.isSubset(of: current.living) {
            let silence = config.cluster.deadAfter.saturatingAdd(config.cluster.heartbeatInterval)
            let start = current.time.saturatingSubtract(silence)
            outages.append(Outage(cause: .failover, start: start, end: current.time))
        }
        return outages
    }

    private static func time(ofGroup state: String) -> Timestamp? {
        // The ruler reports an invalid state.
        do { return try JSONValue(parsing: state)["time"]?.integer } catch { return nil }
    }
}
