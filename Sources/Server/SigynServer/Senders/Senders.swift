import Documents
import LogCatalog
import LogModel
import LogStorage
import Logging
import ServerSupport
import Synchronization

/// The agents and services that send logs, and the task that stores them (decision 0075).
final class Senders: Sendable {
    private static let interval = Timestamp.nanosecondsPerSecond
    private static let roundsPerActivitySave = 60
    private static let roundsPerNewsSave = 5
    /// After a longer round, the node was suspended or stalled, or its clock was set.
    private static let roundTimeMax = 60 * interval
    private static let stopPatience = 3 * interval

    let agents: AgentTable
    let activity: ActivityTable
    private let store: LogStore
    private let clock: WallClock
    private let log: Logger
    private let isFailing = Atomic(false)

    init(store: LogStore, documents: DocumentStore, clock: WallClock, log: Logger) {
        agents = AgentTable(documents: documents, clock: clock, log: log)
        activity = ActivityTable(
            documents: documents, node: store.cluster.node, clock: clock, log: log)
        self.store = store
        self.clock = clock
        self.log = log
    }

    /// - Parameter isCutOff: whether reports may miss this node, or its view of the catalog.
    func start(isCutOff: @escaping @Sendable () -> Bool) -> PeriodicTask {
        var rounds = 0
        var last = clock.now()
        return PeriodicTask(stopTimeout: Self.stopPatience).start(every: Self.interval) { [self] in
            let elapsed = clock.now().saturatingSubtract(exchange(&last, with: clock.now()))
            if isCutOff() || elapsed > Self.roundTimeMax { agents.noteOutage() }
            rounds += 1
            let hasNews = activity.withProgress { $0.hasNews }
            let period = hasNews ? Self.roundsPerNewsSave : Self.roundsPerActivitySave
            save(includesActivity: rounds.isMultiple(of: period))
        } finish: { [self] in
            save(includesActivity: true)
        }
    }

    private func save(includesActivity: Bool) {
        guard store.fault == nil else { return }
        do throws(CatalogError) {
            try agents.save()
            if includesActivity { try activity.save() }
            isFailing.store(false, ordering: .relaxed)
        } catch {
            if error.message.hasPrefix(CatalogError.changedConcurrently.message) { return }
            agents.noteOutage()
            if isFailing.exchange(true, ordering: .relaxed) { return }
            log.warning(
                "cannot store agents and services in the catalog, retrying",
                metadata: ["error": "\(error)"])
        }
    }

    func write(to page: inout MetricsPage) {
        let statuses = agents.statuses
        page.gauge(
            "sigyn_sources_failing", "Sources that logship reports as failing.",
            Double(statuses.reduce(0) { $0 + $1.failingSourceCount }))
        page.gauge(
            "sigyn_agents_down", "Agents that cannot start, or have stopped reporting.",
            Double(statuses.count { $0.problem != nil }))
    }
}
