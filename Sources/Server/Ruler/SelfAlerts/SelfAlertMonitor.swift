import LogCatalog
import LogModel
import Logging
import Rules
import ServerSupport

/// Turns the server's own failures into notifications (docs/decisions/0045-self-alerts.md).
///
/// Each node keeps one ``SelfAlertReport`` per tenant. When its node has gone, another one adopts it and resolves its alerts.
final class SelfAlertMonitor: Sendable {
    typealias Key = CatalogRecord.Key

    struct Dependencies: Sendable {
        var notifier: Notifier
        var writer: RuleStateWriter
        var context = DeliveryContext()
        /// Nil: this node is fenced.
        var work: @Sendable () -> SharedWork?
        var refreshWork: (@Sendable () -> Void)?
        /// Nil if the catalog is on the same disk.
        var file: SelfAlertFile?
        var authEnabled: Bool
        var clock: WallClock
        var log: Logger
    }

    private struct Report {
        var state: ReportState
        var grouping = SelfAlertGrouping()
        /// As the catalog had it when it was last read.
        var stored = ""
    }

    private struct State {
        var reports: [Key: Report] = [:]
        /// The monotonic time since which this node has seen a condition as due.
        var deferredSince: [String: Int64] = [:]
    }

    private static let checkInterval: Int64 = .nanosecondsPerSecond
    /// The head start of the node that is responsible for a condition which all nodes may see.
    private static let peerWait: Int64 = 5 * .nanosecondsPerSecond
    /// Sets the time for which an Alertmanager keeps an alert, as a group's interval does.
    private static let nominalInterval: Int64 = 60 * .nanosecondsPerSecond

    private let dependencies: Dependencies
    private let state = Monitor(State())
    private let task = PeriodicTask(stopTimeout: nil)

    init(_ dependencies: Dependencies) { self.dependencies = dependencies }

    /// - Parameter tenant: nil: of all.
    func reports(of tenant: String?) -> [ReportState] {
        state.withLock { $0.reports.values.map(\.state) }.filter { tenant == nil || $0.key.tenant == tenant }
    }

    /// Returns each firing self-alert once, although several nodes may report it.
    func firing(of tenant: String?) -> [Alert] {
        reports(of: tenant).flatMap(\.allAlerts).filter { $0.state == .firing }.withDistinctLabels
    }

    /// Blocks on the disk. ``follow(_:)`` must have been called.
    ///
    /// - Parameter sources: nil skips a check.
    func start(sources: @escaping @Sendable () -> SelfAlertSources?) {
        restoreFile()
        task.start(every: Self.checkInterval) { [self] in sources().map(check) }
    }

    /// Blocks until a running check has ended.
    func stop() { task.stopAndWait() }

    /// Takes the reports from a catalog that has just been read, and adopts those that are now this node's.
    func follow(_ bodies: [Key: String]) {
        let node = dependencies.work()?.node
        state.withLock { state in
            for (key, text) in bodies where state.reports[key] == nil && !text.isEmpty {
                if let author = Self.author(of: key) { state.reports[key] = Report(state: makeState(key, author: author)) }
            }
            for (key, report) in state.reports {
                let text = bodies[key] ?? ""
                let isOwned = report.state.checkOwned()
                state.reports[key]?.stored = text
                if text.isEmpty {
                    if Self.author(of: key) != node && (!isOwned || report.state.isIdle) { state.reports[key] = nil }
                } else if !isOwned {
                    load(text, into: report.state)
                }
            }
        }
    }

    /// Plans and queues the notifications that are due. Blocks on the disk.
    func check(_ sources: SelfAlertSources) {
        guard let work = dependencies.work() else { return }
        let known = reports(of: nil)
        if sources.isHealthy { dependencies.notifier.confirmHealth() }
        let ruleFailures = sources.ruleFailures(routes: dependencies.notifier.routes(of:))
        let shared = sources.sharedConditions(
            reports: known, authEnabled: dependencies.authEnabled, routes: dependencies.notifier.routes(of:), at: dependencies.clock.now())
        let (conditions, reports) = state.withLock { state in
            let conditions = ruleFailures.merging(deferring(shared, work: work, &state), uniquingKeysWith: +)
            for (tenant, found) in conditions where found.contains(where: { $0.state == .due }) {
                let key = Self.key(tenant: tenant, author: work.node)
                if state.reports[key] != nil { continue }
                let report = makeState(key, author: work.node)
                report.acquire()
                state.reports[key] = Report(state: report)
            }
            return (conditions, state.reports)
        }
        // Outside of the lock, because a plan reads the other reports.
        let byTenant = Dictionary(grouping: reports.values.map(\.state), by: \.key.tenant)
        for (key, var report) in reports where report.state.checkOwned() {
            let others = (byTenant[key.tenant] ?? []).filter { $0 !== report.state }
            update(&report, conditions: conditions[key.tenant] ?? [], others: others, isAdopted: Self.author(of: key) != work.node)
            state.withLock { [report] in $0.reports[key]?.grouping = report.grouping }
        }
        writeFile(of: work.node) { report, text in text != report.stored }
    }

    /// Call it after the writer has stopped. The file of the last check can hold notifications that
    /// have been sent since, which the next start would repeat. Blocks on the disk.
    func finishFile() {
        guard let node = dependencies.work()?.node else { return }
        writeFile(of: node) { report, _ in dependencies.writer.isUnsaved(report.state) }
    }

    private func writeFile(of node: UInt64, isUnsaved: (Report, _ text: String) -> Bool) {
        guard let file = dependencies.file else { return }
        let reports = state.withLock { $0.reports }
        let ownReports = reports.filter { Self.author(of: $0.key) == node }.values
        var unsaved: [String: String] = [:]
        for report in ownReports {
            if let text = report.state.snapshot()?.text, !text.isEmpty, isUnsaved(report, text) { unsaved[report.state.key.tenant] = text }
        }
        file.write(unsaved)
    }

    private func update(_ report: inout Report, conditions: [SelfAlertCondition], others: [ReportState], isAdopted: Bool) {
        let claimed = Set(others.flatMap(\.allAlerts).filter { $0.state == .firing }.map(\.labels))
        let firing = claimed.union(report.state.allAlerts.filter { $0.state == .firing }.map(\.labels))
        let conditions = conditions.map { condition in
            var condition = condition
            condition.keepLabels(among: firing)
            if isAdopted || claimed.contains(condition.labels) { condition.state = .observed }
            return condition
        }
        var draft = report.state.begin()
        let before = draft.run.allAlerts
        let time = report.grouping.update(&draft.run, conditions: conditions, clock: dependencies.clock)
        draft.notifications = report.state.planner(at: time, interval: Self.nominalInterval).plan(&draft.run)
        if !draft.notifications.isEmpty || draft.run.allAlerts != before { report.state.commit(draft) }
    }

    /// Waits for a condition's pending time. The responsible node announces it first, so that a cluster sends it once.
    private func deferring(
        _ conditions: [String: [SelfAlertCondition]], work: SharedWork, _ state: inout State
    ) -> [String: [SelfAlertCondition]] {
        let before = exchange(&state.deferredSince, with: [:])
        let now = dependencies.clock.monotonic()
        var result = conditions
        for (tenant, found) in conditions {
            for (place, condition) in found.enumerated() where condition.state == .due {
                let name = "\(tenant)/\(condition.labels)"
                let wait = condition.pendingTime + (work.isOurs(name) ? 0 : Self.peerWait)
                let since = before[name] ?? now
                state.deferredSince[name] = since
                if now - since < wait { result[tenant]?[place].state = .observed }
            }
        }
        return result
    }

    /// What the previous process could not store in the catalog becomes this node's report.
    private func restoreFile() {
        guard let node = dependencies.work()?.node, let unsaved = dependencies.file?.read() else { return }
        for (tenant, text) in unsaved {
            let key = Self.key(tenant: tenant, author: node)
            let report = makeState(key, author: node)
            load(text, into: report)
            state.withLock { $0.reports[key] = Report(state: report) }
            dependencies.writer.save(report, atOnce: true)
        }
    }

    private func load(_ text: String, into report: ReportState) {
        do throws(FormatError) { try report.restore(text) } catch {
            dependencies.log.error(
                "the stored self-alerts are invalid, and will not be resolved",
                metadata: ["tenant": "\(report.key.tenant)", "error": "\(error)"])
        }
        if report.isOurs() { report.acquire() }
    }

    private func makeState(_ key: Key, author: UInt64) -> ReportState {
        // All releases must agree on this name, which decides the node that adopts a report.
        let name = "self/\(author)"
        return ReportState(
            SelfAlertReport(), RuleGroupRecord.Key(tenant: key.tenant, namespace: "", name: name),
            notifier: dependencies.notifier, writer: dependencies.writer, clock: dependencies.clock,
            store: { text, change in change.records.set(key, to: text) },
            context: dependencies.context, refreshOwner: dependencies.refreshWork,
            isOurs: { [work = dependencies.work] in
                guard let work = work() else { return false }
                return author == work.node || (!work.living.contains(author) && work.isOurs("\(key.tenant)//\(name)"))
            })
    }

    /// Returns the firing self-alerts of the reports in a catalog.
    static func firing(in state: RuleState) throws(FormatError) -> [Alert] {
        var alerts: [Alert] = []
        for text in state.bodies(of: .selfAlerts).values {
            alerts += try GroupSnapshot(restoring: text, into: SelfAlertReport()).run.allAlerts
        }
        return alerts.filter { $0.state == .firing }.withDistinctLabels
    }

    private static func key(tenant: String, author: UInt64) -> Key { Key(.selfAlerts, tenant: tenant, id: "\(author)") }

    /// The node that began a report.
    private static func author(of key: Key) -> UInt64? { UInt64(key.id) }
}

extension [Alert] {
    /// Keeps one alert of each set of labels, and sorts them.
    var withDistinctLabels: [Alert] { Dictionary(map { ($0.labels, $0) }) { first, _ in first }.values.sorted { $0.labels < $1.labels } }
}
