import LogCatalog
import LogEngine
import LogModel
import LogQL
import LogStorage
import Logging
import LokiAPI
import ObjectStores
import Rules
import Synchronization

/// Watches the logs by rules: keeps the groups, evaluates each at its times, and tells what comes of it. Without rules it does nothing.
final class Ruler: Sendable {
    /// A group that is evaluated, and the file it comes from, if it does.
    private struct Held {
        var loop: GroupLoop
        var file: String?
        /// As it stands in the catalog.
        var body: String?
    }

    typealias Key = RuleGroupRecord.Key

    private let config: Config
    private let tenants: TenantTable
    private let scheduler: WorkScheduler
    private let clock: WallClock
    private let log: Logger
    private let store: RuleStore
    private let outbox: RuleOutbox
    private let sender: AlertSender
    private let metrics = RulerMetrics()
    private let query: @Sendable (MetricQuery, Timestamp, String) async -> RuleAnswer
    private let externalLabels: Labels
    /// Which groups this server evaluates, of several.
    private let work: @Sendable () -> SharedWork
    /// Other servers change the groups, too.
    private let isShared: Bool
    private let groups = Mutex<[Key: Held]>([:])
    private let folder: Mutex<RuleFolder?>
    private let watch = Mutex<Task<Void, Never>?>(nil)
    /// One change after the other: what is in the catalog is what is evaluated.
    private let changes = Mutex(())

    /// - Parameters:
    ///   - catalog: nil: the one in the data directory.
    ///   - query: a tenant's metric query at one time.
    ///   - newestLine: of a tenant's log query.
    /// - Throws: ``StorageError`` when what the configuration names cannot be used.
    init(
        _ context: ServerContext, catalog: (any RuleCatalog)? = nil, work: @escaping @Sendable () -> SharedWork = { SharedWork() },
        clock: WallClock,
        query: @escaping @Sendable (MetricQuery, Timestamp, String) async -> RuleAnswer,
        newestLine: @escaping @Sendable (LogQuery, TimeRange, String) async -> String?
    ) throws(StorageError) {
        config = context.loaded.config
        (tenants, scheduler) = (context.tenants, context.scheduler)
        self.clock = clock
        self.work = work
        isShared = catalog != nil
        self.query = query
        log = context.log
        store = RuleStore(directory: config.storage.directory, shared: catalog)
        externalLabels = Labels(
            config.ruler.externalLabels.map { text in
                let name = text.prefix { $0 != "=" }
                return Label(String(name), String(text.dropFirst(name.count + 1)))
            })
        do throws(ConfigError) { sender = AlertSender(try Receivers(config.ruler), config, log: log, newestLine: newestLine) } catch {
            throw StorageError(.cannotOpen, error.description)
        }
        var writers: [RemoteWriter] = []
        if !sender.receivers.writers.isEmpty {
            let delivery = HTTPDelivery(sender.receivers.writers, threads: 4)
            do throws(DiskError) {
                for receiver in sender.receivers.writers {
                    let spool = try WriteSpool(SystemDisk(), folder: config.storage.directory + "/ruler/" + receiver.name)
                    writers.append(
                        try RemoteWriter(receiver, spool: spool, delivery: delivery, bytesMax: config.ruler.queueMax, log: context.log))
                }
            } catch { throw StorageError(.cannotOpen, "recorded series have no place to wait: \(error)") }
        }
        outbox = RuleOutbox(writers, store: store, pause: config.ruler.batchSendDeadline, log: log)
        folder = Mutex(
            config.ruler.directory.isEmpty ? nil : RuleFolder(config.ruler.directory, authEnabled: config.authEnabled))
    }

    // MARK: life

    /// Takes up what the catalog and the files have, and begins to evaluate it; blocks on the disk.
    func load() throws(StorageError) {
        let known: RuleState
        do throws(CatalogError) { known = try store.load() } catch { throw StorageError(.cannotOpen, error.message) }
        for record in known.groups {
            do throws(RuleMistake) {
                let group = try RuleGroupReader().group(Array(record.body.utf8)).group
                install(try run(group, record.key, known.memories[record.key]), record.key, file: nil, body: record.body, isRestart: true)
            } catch {
                log.error("a rule group of the catalog is not evaluated", metadata: Self.place(record.key, "\(error)"))
            }
        }
        outbox.startWriters()
        if config.ruler.directory.isEmpty { return }
        readFolder(memories: known.memories)
        let pause = config.ruler.pollInterval
        watch.withLock { watch in
            watch = Task { [weak self] in
                while (try? await Task.sleep(for: .nanoseconds(pause))) != nil {
                    guard let self else { return }
                    _ = await Blocking.run { [self] () throws(Never) in self.readFolder(memories: [:]) }
                }
            }
        }
    }

    private func run(_ group: RuleGroup, _ key: Key, _ memory: String?) throws(RuleMistake) -> GroupRun {
        var run = try GroupRun(group)
        guard let memory else { return run }
        do throws(FormatError) { try run.remember(memory) } catch {
            log.error("the state of a rule group cannot be read, its alerts begin anew", metadata: Self.place(key, "\(error)"))
        }
        return run
    }

    private static func place(_ key: Key, _ reason: String) -> Logger.Metadata {
        ["tenant": "\(key.tenant)", "namespace": "\(key.namespace)", "group": "\(key.name)", "reason": "\(reason)"]
    }

    func stop() async {
        watch.withLock { $0?.cancel() }
        let held = groups.withLock { $0.values.map(\.loop) }
        await withTaskGroup(of: Void.self) { group in for loop in held { group.addTask { await loop.stop() } } }
        await outbox.stop()
    }

    /// Takes groups as other servers have set them, and the state of those that others evaluate.
    func follow() async {
        if !isShared { return }
        _ = await Blocking.run { [self] () throws(Never) in
            guard let known = try? store.load() else { return }
            changes.withLock { _ in
                var left = groups.withLock { $0.filter { $0.value.file == nil } }
                for record in known.groups {
                    let held = left.removeValue(forKey: record.key)
                    if held?.body == record.body {
                        if !Self.isOurs(record.key, work()), let memory = known.memories[record.key] { held?.loop.show(memory) }
                        continue
                    }
                    guard let group = try? RuleGroupReader().group(Array(record.body.utf8)).group,
                        let run = try? run(group, record.key, known.memories[record.key])
                    else { continue }
                    install(run, record.key, file: nil, body: record.body)
                }
                for key in left.keys { uninstall(key) }
            }
        }
    }

    private static func isOurs(_ key: Key, _ work: SharedWork) -> Bool { work.isOurs("\(key.tenant)/\(key.namespace)/\(key.name)") }

    private func install(_ run: GroupRun, _ key: Key, file: String?, body: String? = nil, isRestart: Bool = false) {
        let surroundings = GroupLoop.Surroundings(
            evaluation: RuleEvaluation(
                clock: clock, externalLabels: externalLabels, externalURL: AlertSender.withoutSlash(config.ruler.externalURL),
                stateMemory: scheduler.pools.state
            ) { [query] metric, time in await query(metric, time, key.tenant) },
            work: { [scheduler, tenants] in scheduler.work(.rule, tenant: key.tenant, limits: tenants.limits(of: [key.tenant])) },
            outbox: outbox, sender: sender, metrics: metrics, clock: clock, catchUpMax: config.ruler.catchUpMax,
            catchUpDelay: config.ruler.catchUpDelay, isOurs: { [work] key in Self.isOurs(key, work()) },
            memory: { [store] key in await store.memory(of: key) })
        let loop = GroupLoop(run, key, interval: config.ruler.evaluationInterval, surroundings)
        let old = groups.withLock { groups in
            defer { groups[key] = Held(loop: loop, file: file, body: body) }
            return groups[key]
        }
        loop.start(after: old?.loop, isRestart: isRestart)
    }

    /// What it has recorded ends now; nobody is told that its alerts are over, as in Loki.
    private func uninstall(_ key: Key) {
        let (gone, isLast) = groups.withLock { groups in
            let gone = groups.removeValue(forKey: key)
            return (gone, !groups.keys.contains { $0.tenant == key.tenant })
        }
        guard let gone else { return }
        outbox.forget(key)
        Task { [outbox, clock] in
            await gone.loop.stop()
            if !isLast { outbox.add(gone.loop.run.ends(at: clock.now()), of: key, memory: nil, isLate: false) }
        }
    }

    private func readFolder(memories: [Key: String]) {
        changes.withLock { _ in
            guard let (found, mistakes) = folder.withLock({ $0?.read() }) else { return }
            for mistake in mistakes { log.error("a file of rules is wrong, what it said before stays", metadata: ["reason": "\(mistake)"]) }
            var left = groups.withLock { $0.filter { $0.value.file != nil } }
            for file in found {
                for group in file.groups {
                    let key = Key(tenant: file.tenant, namespace: file.namespace, name: group.name)
                    if left.removeValue(forKey: key)?.loop.run.group == group { continue }
                    do throws(RuleMistake) {
                        install(try run(group, key, memories[key]), key, file: file.path, isRestart: memories[key] != nil)
                    } catch { log.error("a rule group is not evaluated", metadata: Self.place(key, "\(error)")) }
                }
            }
            for key in left.keys { uninstall(key) }
        }
    }

    // MARK: what the API asks

    /// Groups by namespace, both sorted by bytes; of one namespace if it is given.
    func list(_ tenant: String, namespace: String? = nil) -> [(name: String, groups: [RuleGroup])] {
        let held = groups.withLock { $0.filter { $0.key.tenant == tenant && (namespace == nil || $0.key.namespace == namespace) } }
        let byName = Dictionary(grouping: held) { $0.key.namespace }
        return byName.sorted { Labels.bytesLess($0.key, $1.key) }.map { name, held in
            (name, held.map { $0.value.loop.run.group }.sorted { Labels.bytesLess($0.name, $1.name) })
        }
    }

    func group(_ tenant: String, namespace: String, name: String) -> RuleGroup? {
        groups.withLock { $0[Key(tenant: tenant, namespace: namespace, name: name)]?.loop.run.group }
    }

    /// Prometheus' form of each group, sorted by namespace and name.
    func states(_ tenant: String, _ filter: RuleFilter) -> [[UInt8]] {
        loops(tenant).compactMap { $0.run.json(namespace: $0.key.namespace, interval: $0.interval, filter: filter) }
    }

    func alerts(_ tenant: String) -> [[UInt8]] { loops(tenant).flatMap { $0.run.alertsJSON } }

    private func loops(_ tenant: String) -> [GroupLoop] {
        groups.withLock { $0.filter { $0.key.tenant == tenant }.map(\.value.loop) }.sorted { a, b in
            if a.key.namespace == b.key.namespace { return Labels.bytesLess(a.key.name, b.key.name) }
            return Labels.bytesLess(a.key.namespace, b.key.namespace)
        }
    }

    /// Durable, and evaluated from its next time on, when it returns.
    func set(_ group: RuleGroup, tenant: String, namespace: String) async throws(APIError) {
        let key = Key(tenant: tenant, namespace: namespace, name: group.name)
        let run: GroupRun
        do throws(RuleMistake) { run = try GroupRun(group) } catch { throw APIError(400, "\(error)\n") }
        try checkLimits(group, tenant)
        try await change { [self] () throws(APIError) in
            try refuseFiles(tenant, namespace)
            var change = RuleChange()
            let record = RuleGroupRecord(key, body: group.yaml, changed: clock.now())
            change.putting = [record]
            try commit(change)
            install(run, key, file: nil, body: record.body)
        }
    }

    /// With the number of groups at its limit not even one that is there can be replaced, as in Loki.
    private func checkLimits(_ group: RuleGroup, _ tenant: String) throws(APIError) {
        let limits = tenants.limits(of: tenant).limits
        if limits.rulerMaxRulesPerRuleGroup > 0, group.rules.count > limits.rulerMaxRulesPerRuleGroup {
            throw APIError(
                400,
                "per-user rules per rule group limit (limit: \(limits.rulerMaxRulesPerRuleGroup) actual: \(group.rules.count)) exceeded\n")
        }
        let count = groups.withLock { $0.keys.count { $0.tenant == tenant } } + 1
        if limits.rulerMaxRuleGroupsPerTenant > 0, count > limits.rulerMaxRuleGroupsPerTenant {
            throw APIError(400, "per-user rule groups limit (limit: \(limits.rulerMaxRuleGroupsPerTenant) actual: \(count)) exceeded\n")
        }
    }

    /// Answers false when there was none.
    func remove(_ tenant: String, namespace: String, name: String?) async throws(APIError) -> Bool {
        let keys = groups.withLock {
            $0.keys.filter { $0.tenant == tenant && $0.namespace == namespace && (name == nil || $0.name == name) }
        }
        if keys.isEmpty { return false }
        try await change { [self] () throws(APIError) in
            try refuseFiles(tenant, namespace)
            var change = RuleChange()
            change.removing = keys
            try commit(change)
            for key in keys { uninstall(key) }
        }
        return true
    }

    private func refuseFiles(_ tenant: String, _ namespace: String) throws(APIError) {
        let file = groups.withLock {
            $0.first { $0.key.tenant == tenant && $0.key.namespace == namespace && $0.value.file != nil }?.value.file
        }
        if file != nil {
            throw APIError(400, "the namespace `\(namespace)` is a file of ruler.directory: change it there, or choose another name\n")
        }
    }

    private func commit(_ change: RuleChange) throws(APIError) {
        do throws(CatalogError) { try store.commit(change) } catch { throw APIError(503, error.message + "\n") }
    }

    private func change(_ body: @escaping @Sendable () throws(APIError) -> Void) async throws(APIError) {
        try await Blocking.run { [self] () throws(APIError) in try changes.withLock { (_) throws(APIError) in try body() } }.get()
    }

    // MARK: figures

    func write(to page: inout MetricsPage) {
        let held = groups.withLock { $0.values.map(\.loop.run) }
        page.gauge("sigyn_rule_groups", "Rule groups that are evaluated.", Double(held.count))
        page.gauge("sigyn_rules", "Rules that are evaluated.", Double(held.reduce(0) { $0 + $1.rules.count }))
        let mistakes = folder.withLock { $0?.mistakes }
        if held.isEmpty && mistakes == nil { return }
        page.gauge(
            "sigyn_rules_failing", "Rules whose last evaluation failed.",
            Double(held.reduce(0) { $0 + $1.rules.count { $0.health == .err } }))
        page.family("sigyn_alerts", .gauge, "Alerts, by state.")
        for state in [Alert.State.pending, .firing] {
            let count = held.reduce(0) { $0 + $1.rules.reduce(0) { $0 + $1.alerts.count { $0.state == state } } }
            page.sample("sigyn_alerts", Double(count), ["state": state.rawValue])
        }
        if let mistakes {
            page.gauge(
                "sigyn_rule_files_wrong", "Files of rules that are wrong as they are now.", Double(mistakes.count))
        }
        metrics.write(to: &page)
        sender.write(to: &page)
        page.counter("sigyn_rule_state_failures_total", "Times the state of rules could not be kept.", outbox.failures)
        let writers = outbox.writerFigures
        if writers.isEmpty { return }
        page.family("sigyn_remote_write_requests_total", .counter, "Requests of remote write, by receiver and how they went.")
        for writer in writers {
            for (result, count) in [
                ("taken", writer.sent), ("refused", writer.refused), ("failed", writer.failed), ("dropped", writer.dropped),
            ] {
                page.sample("sigyn_remote_write_requests_total", Double(count), ["receiver": writer.name, "result": result])
            }
        }
        page.family("sigyn_remote_write_waiting_bytes", .gauge, "Recorded series that wait on the disk, by receiver.")
        for writer in writers { page.sample("sigyn_remote_write_waiting_bytes", Double(writer.waitingBytes), ["receiver": writer.name]) }
    }
}
