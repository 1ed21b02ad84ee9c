import Delivery
import Documents
import LogCatalog
import LogModel
import LogQL
import Logging
import LokiAPI
import ObjectStores
import Rules
import ServerConfig
import ServerSupport
import Synchronization
import WorkScheduling

/// Watches the logs by rules: keeps the groups, evaluates each at its times, and tells what comes of it. Without rules it does nothing.
public final class Ruler: Service {
    /// A group that is evaluated or has just been removed, and the file it comes from, if it does.
    private struct Held {
        var loop: GroupLoop
        /// As its author wrote it; nil once it is removed.
        var written: RuleGroup?
        var file: String?
        /// As it stands in the catalog.
        var body: String?
    }

    typealias Key = RuleGroupRecord.Key

    private let config: Config
    private let tenants: TenantTable
    private let scheduler: WorkScheduler
    private let clock: WallClock
    let log: Logger
    public let documents: DocumentStore
    let stateWriter: RuleStateWriter
    public let notifier: Notifier
    public let receivers: ReceiverTable
    var writers: [RemoteWriter] { notifier.writers }
    public let silences: SilenceTable
    let selfAlerts: SelfAlertMonitor
    let metrics = RulerMetrics()
    let imports: ImportTable
    let authors: RuleAuthorTable
    /// How long a window can stay undecided.
    var undecidedMax: Int64 { config.ruler.catchUpMax > 0 ? config.ruler.catchUpMax : LateSource.defaultLimit }
    /// By tenant, what late evaluation and the blindness check read.
    private let data: @Sendable (String) -> RuleData
    private let query: @Sendable (MetricQuery, Timestamp, String) async -> RuleAnswer
    /// Which groups this server evaluates, of several; nil: none, because it is fenced or its store is a passive copy.
    private let work: @Sendable () -> SharedWork?
    private let refreshWork: (@Sendable () -> Void)?
    private let context: DeliveryContext
    let recommended: @Sendable (_ namespace: String) -> RecommendedFile?
    private let groups = Mutex<[Key: Held]>([:])
    private let folder: Mutex<RuleFolder?>
    private let folderPolling = PeriodicTask()
    private let isStopped = Atomic(false)
    private let isLoaded = Atomic(false)
    /// The stored groups that cannot be parsed, so that each is reported once.
    private let invalid = Mutex<[Key: String]>([:])
    /// The state of groups whose file is invalid or absent here, and the monotonic time since which it has not changed.
    private let unclaimed = Mutex<[Key: (memory: String, since: Int64)]>([:])
    /// After this time without an evaluation on any node, a group whose file is absent counts as removed.
    private static let filePatience: Int64 = 15 * 60 * .nanosecondsPerSecond

    /// - Parameters:
    ///   - query: a tenant's metric query at one time.
    ///   - logs: reads a tenant's lines for quotes and causes.
    ///   - recommended: returns the shipped file of which a namespace may be a copy.
    ///   - results: stores recorded series and alert history.
    /// - Throws: ``StorageError`` when what the configuration names cannot be used.
    public init(
        _ config: Config, tenants: TenantTable, scheduler: WorkScheduler, log: Logger, documents: DocumentStore, diskPlan: DiskPlan,
        work: @escaping @Sendable () -> SharedWork?, refreshWork: (@Sendable () -> Void)?, clock: WallClock,
        query: @escaping @Sendable (MetricQuery, Timestamp, String) async -> RuleAnswer,
        logs: @escaping @Sendable (String) -> any CauseLogs,
        recommended: @escaping @Sendable (_ namespace: String) -> RecommendedFile?,
        data: @escaping @Sendable (String) -> RuleData, results: @escaping ResultStore,
        erasures: @escaping @Sendable (_ tenant: String) -> [ErasedText]
    ) throws(StorageError) {
        self.config = config
        self.tenants = tenants
        self.scheduler = scheduler
        self.clock = clock
        (self.work, self.refreshWork) = (work, refreshWork)
        self.query = query
        self.data = data
        self.recommended = recommended
        self.log = log
        let silences = SilenceTable(store: documents, clock: clock, log: log)
        let notifier: Notifier
        do {
            notifier = try Notifier(nil, config, ReceiverChannel.Surroundings(clock: clock, log: log)) { channel throws(DiskError) in
                let directory = Self.queueDirectory(config) + "/" + channel.receiver.queuePath
                return try RemoteWriter(channel, disk: SystemDisk(), plan: diskPlan, directory: directory, bytesMax: config.ruler.queueMax)
            }
        } catch { throw StorageError(.cannotOpen, error is DiskError ? "cannot open the queue of recorded series: \(error)" : "\(error)") }
        (self.documents, self.silences, self.notifier) = (documents, silences, notifier)
        receivers = ReceiverTable(store: documents, notifier: notifier, log: log)
        // The context is needed before the ruler, whose alerts it reads, exists.
        let otherAlerts = Monitor(DeliveryContext().otherAlerts)
        let runs = Monitor(DeliveryContext().runs)
        context = DeliveryContext(
            silences: { silences.all(of: $0) }, otherAlerts: { otherAlerts.withLock { $0 }($0) }, runs: { runs.withLock { $0 }($0) },
            logs: logs, erasures: erasures)
        stateWriter = RuleStateWriter(notifier.writers, interval: config.ruler.batchSendDeadline, log: log, store: results) {
            change throws(CatalogError) in
            try documents.commit(change)
        }
        selfAlerts = SelfAlertMonitor(
            SelfAlertMonitor.Dependencies(
                notifier: notifier, writer: stateWriter, context: context, work: work, refreshWork: refreshWork,
                file: documents.isShared ? SelfAlertFile(disk: SystemDisk(), directory: config.storage.directory, log: log) : nil,
                authEnabled: config.authEnabled, clock: clock, log: log))
        imports = ImportTable(store: documents, log: log)
        authors = RuleAuthorTable(store: documents, log: log)
        folder = Mutex(RuleFolder(config, log: log))
        otherAlerts.withLock { $0 = { [weak self] in self?.alerts(beside: $0) ?? [] } }
        runs.withLock { $0 = { [weak self] tenant in self?.states(of: tenant).map { (key: $0.key, run: $0.shownRun) } ?? [] } }
    }

    // MARK: life

    /// Takes up what the catalog and the files have, and begins to evaluate it; blocks on the disk.
    ///
    /// - Parameter conditions: polled every second, with the self-alerts that fire on any node.
    public func load(conditions: @escaping @Sendable (_ firing: [Alert]) -> [ServerCondition]) throws(StorageError) {
        notifier.start()
        documents.subscribe { [weak self] in self?.reconcile($0) }
        do throws(CatalogError) { try documents.reload() } catch { throw StorageError(.cannotOpen, error.message) }
        selfAlerts.start { [weak self] in self?.selfAlertSources(conditions) }
        if config.ruler.directory.isEmpty { return }
        folderPolling.start(every: config.ruler.pollInterval) { [weak self] in self?.pollFolder() }
    }

    private func selfAlertSources(_ conditions: ([Alert]) -> [ServerCondition]) -> SelfAlertSources {
        let firing = selfAlerts.reports(of: nil).flatMap(\.allAlerts).filter { $0.state == .firing }
        return SelfAlertSources(
            groups: states(of: nil, includesRemoved: true), invalidFiles: folder.withLock { $0?.failures ?? [] },
            pollInterval: config.ruler.pollInterval, channels: notifier.channels, writers: writers, server: conditions(firing))
    }

    /// The number of groups that this node should evaluate, and does not.
    public var stalledGroups: Int { groups.withLock { $0.values.map(\.loop) }.count(where: \.isStalled) }

    private func alerts(beside key: Key) -> [Alert] {
        alertStates(of: key.tenant).filter { $0.key != key }.flatMap(\.allAlerts)
    }

    /// The rule groups and the self-alerts of a tenant, or of all.
    func alertStates(of tenant: String?) -> [any AnyAlertState] { states(of: tenant) + selfAlerts.reports(of: tenant) }

    /// Blocks on the disk.
    public func pollFolder(isForced: Bool = false) { documents.exclusively { readFolder(memories: [:], isForced: isForced) } }

    /// False while the receivers file or a rule file cannot be reloaded.
    public var isCurrent: Bool { notifier.isCurrent && (fileMistakes ?? []).isEmpty }

    static func place(_ key: Key, _ reason: String? = nil) -> Logger.Metadata {
        ["tenant": key.tenant, "namespace": key.namespace, "group": key.name, "reason": reason].compactMapValues { $0.map { .string($0) } }
    }

    public func stop() async {
        await folderPolling.stop()
        isStopped.store(true, ordering: .relaxed)
        let held = groups.withLock { $0.values.map(\.loop) }
        await withTaskGroup(of: Void.self) { group in for loop in held { group.addTask { await loop.stop() } } }
        _ = await Blocking.runDedicated { [self] () throws(Never) in
            selfAlerts.stop()
            notifier.stop(within: .nanosecondsPerSecond)
            stateWriter.stop()
            selfAlerts.finishFile()
            for writer in writers { writer.queue.stop(within: 0) }
        }
    }

    /// Takes groups as other nodes have set them, and the state of the groups that others evaluate.
    private func reconcile(_ known: RuleState) {
        if !isLoaded.exchange(true, ordering: .relaxed) { readFolder(memories: known.memories) }
        let stored = Set(known.groups.map(\.key))
        for record in known.groups {
            let held = groups.withLock { $0[record.key] }
            guard held?.file == nil, held?.body != record.body, invalid.withLock({ $0[record.key] }) != record.body else { continue }
            do throws(RuleMistake) {
                let group = try RuleGroupReader().group(Array(record.body.utf8)).group
                install(
                    try evaluated(group, record.key, among: stored), record.key, written: group,
                    body: record.body, memory: known.memories[record.key], setAt: record.changed)
            } catch {
                invalid.withLock { $0[record.key] = record.body }
                log.error("a rule group of the catalog is not evaluated", metadata: Self.place(record.key, "\(error)"))
            }
        }
        for (key, held) in groups.withLock({ $0 }) {
            if held.body != nil && !stored.contains(key) { uninstall(key) }
            let state = held.loop.state
            let isOwned = state.checkOwned()
            if let memory = known.memories[key], !memory.isEmpty {
                restore(memory, to: state)
            } else if state.isRemoved && (state.isFinished || !isOwned && !state.isOurs()),
                let gone = groups.withLock({ $0.removeValue(forKey: key) })
            {
                Task { await gone.loop.stop() }
            }
        }
        // What a removed group has left is sent, and its alerts are resolved.
        for (key, memory) in known.memories where !stored.contains(key) && groups.withLock({ $0[key] == nil }) {
            let since = unclaimed.withLock { $0[key].flatMap { $0.memory == memory ? $0.since : nil } } ?? clock.monotonic()
            // In a cluster, its file may not have reached this node yet.
            let mayArrive = documents.isShared && !config.ruler.directory.isEmpty && clock.monotonic() - since < Self.filePatience
            if mayArrive || mayHaveFile(key) {
                guard unclaimed.withLock({ $0.updateValue((memory, since), forKey: key) }) == nil else { continue }
                log.warning("this node lacks the file of a rule group", metadata: Self.place(key, "its state is in the catalog"))
            } else {
                unclaimed.withLock { $0[key] = nil }
                install(nil, key, memory: memory)
            }
        }
        // After the groups, so that an adopted alert is compared with their current state.
        if !isStopped.load(ordering: .relaxed) { selfAlerts.follow(known.bodies(of: .selfAlerts)) }
    }

    private func restore(_ memory: String, to state: GroupState) {
        do throws(FormatError) { if !memory.isEmpty { try state.restore(memory) } } catch {
            log.error("the state of a rule group is invalid, its alerts restart", metadata: Self.place(state.key, "\(error)"))
        }
    }

    /// - Parameters:
    ///   - run: nil: the group is removed.
    ///   - memory: the catalog's, for a group that is not held yet.
    ///   - setAt: when another node has accepted the group.
    private func install(
        _ run: GroupRun?, _ key: Key, written: RuleGroup? = nil, file: String? = nil, body: String? = nil, memory: String? = nil,
        endsSeries: Bool = true, setAt: Timestamp? = nil
    ) {
        if isStopped.load(ordering: .relaxed) { return }
        let run = run?.withoutPausedRules
        let old = groups.withLock { $0[key]?.loop }
        let state =
            old?.state
            ?? GroupState(
                run ?? GroupRun(removed: key.name), key, notifier: notifier, writer: stateWriter, clock: clock, context: context,
                refreshOwner: refreshWork, isOurs: { [work] in work()?.isOurs("\(key.tenant)/\(key.namespace)/\(key.name)") == true })
        if old != nil || run == nil { state.replace(with: run, endsSeries: endsSeries) }
        if old == nil, let memory { restore(memory, to: state) }
        let loop = makeLoop(state, loadedAt: setAt ?? clock.now())
        groups.withLock { $0[key] = Held(loop: loop, written: written, file: file, body: body) }
        loop.start(after: old)
    }

    private func makeLoop(_ state: GroupState, loadedAt: Timestamp) -> GroupLoop {
        let (key, own, data) = (state.key, state.run.group.interval, data(state.key.tenant))
        let interval = own > 0 ? own : config.ruler.evaluationInterval
        let slots = EvaluationSlots(interval: interval, tenant: key.tenant, namespace: key.namespace, group: key.name)
        var evaluation = RuleEvaluation(
            clock: clock, externalLabels: config.ruler.externalLabelSet, externalURL: config.ruler.externalBase,
            stateMemory: scheduler.pools.state
        ) { [query] metric, time in await query(metric, time, key.tenant) }
        evaluation.late = LateSource(data, interval: slots.interval) { [documents, imports] in
            _ = await documents.follow()
            return imports.all(of: key.tenant)
        }
        evaluation.late?.limit = undecidedMax
        evaluation.late?.backfills = config.ruler.catchUpMax > 0
        evaluation.late?.waitsByDefault = config.ruler.waitForLateLines
        evaluation.late?.loadedAt = loadedAt
        evaluation.late?.hasPeers = documents.isShared
        var log = log
        for (name, value) in Self.place(key) { log[metadataKey: name] = value }
        let dependencies = GroupLoop.Dependencies(
            evaluation: evaluation,
            work: { [scheduler, tenants] in scheduler.work(.rule, tenant: key.tenant, limits: tenants.limits(of: [key.tenant])) },
            follow: { [documents] in await documents.follow() }, metrics: metrics, clock: clock, log: log)
        return GroupLoop(state, slots, dependencies, data: data)
    }

    /// Its alerts and series end. As in Loki, remote write gets no end markers for a tenant's last group.
    private func uninstall(_ key: Key) {
        // A single node has no other occasion to forget the groups that are finished.
        if !documents.isShared {
            for state in states(of: nil, includesRemoved: true) where state.isFinished && state.isForgotten {
                groups.withLock { $0[state.key] = nil }
            }
        }
        install(nil, key, endsSeries: live(key.tenant).count > 1)
    }

    private func mayHaveFile(_ key: Key) -> Bool { folder.withLock { $0?.isInvalid(tenant: key.tenant, namespace: key.namespace) == true } }

    private func readFolder(memories: [Key: String], isForced: Bool = false) {
        guard let found = folder.withLock({ $0?.reload(isForced: isForced) }) else { return }
        folder.withLock { $0?.updateMarkers() }
        var left = groups.withLock { $0.filter { $0.value.file != nil } }
        for file in found {
            let fileGroups = file.groups.value
            let keys = fileGroups.map { Key(tenant: file.tenant, namespace: file.namespace, name: $0.name) }
            for (key, group) in zip(keys, fileGroups) {
                if left.removeValue(forKey: key)?.written == group { continue }
                do throws(RuleMistake) {
                    install(
                        try evaluated(group, key, among: keys), key, written: group, file: file.path,
                        memory: memories[key] ?? unclaimed.withLock { $0.removeValue(forKey: key)?.memory })
                } catch {
                    log.error("a rule group is not evaluated", metadata: Self.place(key, "\(error)"))
                }
            }
        }
        for key in left.keys { uninstall(key) }
        // In a cluster, the next reading of the catalog does this.
        for (key, state) in unclaimed.withLock({ $0 }) where !documents.isShared && !mayHaveFile(key) {
            unclaimed.withLock { $0[key] = nil }
            if groups.withLock({ $0[key] == nil }) { install(nil, key, memory: state.memory) }
        }
    }

    var fileMistakes: [String]? { folder.withLock { $0?.failures.map(\.error) } }

    /// - Parameter tenant: nil: of all.
    func states(of tenant: String?, includesRemoved: Bool = false) -> [GroupState] {
        groups.withLock { $0.filter { tenant == nil || $0.key.tenant == tenant }.map(\.value.loop.state) }.filter {
            includesRemoved || !$0.isRemoved
        }
    }

    /// Returns what the tenant's rules read, if their results are stored.
    public func inputs(of tenant: String) -> [RuleInputs] {
        states(of: tenant).map(\.run).flatMap { run in
            run.withPausedRules.rules.filter { $0.recordedName == nil || !run.group.isRemoteWriteOnly }.map(\.compiled.inputs)
        }
    }

    /// Sorted by namespace and name.
    func live(_ tenant: String) -> [GroupLoop] {
        groups.withLock { $0.filter { $0.key.tenant == tenant }.map(\.value.loop) }.filter { !$0.state.isRemoved }.sorted { a, b in
            let (a, b) = (a.state.key, b.state.key)
            return a.namespace == b.namespace ? Labels.bytesLess(a.name, b.name) : Labels.bytesLess(a.namespace, b.namespace)
        }
    }

    // MARK: what the API asks

    /// Groups by namespace, both sorted by bytes; of one namespace if it is given.
    public func list(_ view: RuleView, namespace: String? = nil) -> [(name: String, groups: [RuleGroup])] {
        let held = live(in: view).map(\.state).filter { namespace == nil || $0.key.namespace == namespace }
        return Dictionary(grouping: held, by: \.key.namespace).sorted { Labels.bytesLess($0.key, $1.key) }
            .map { ($0, $1.map(\.run).filter { view.shows($0) }.map(\.group)) }
    }

    /// Returns a group of ``list(_:namespace:)`` as its author wrote it, for tools that compare it with their own text.
    public func written(_ group: RuleGroup, of tenant: String, namespace: String) -> RuleGroup {
        groups.withLock { $0[Key(tenant: tenant, namespace: namespace, name: group.name)]?.written } ?? group
    }

    public func group(_ view: RuleView, namespace: String, name: String) -> RuleGroup? {
        let state = groups.withLock { $0[Key(tenant: view.tenant, namespace: namespace, name: name)]?.loop.state }
        guard let state, !state.isRemoved else { return nil }
        let run = state.run
        return view.shows(run) ? run.group : nil
    }

    /// Prometheus' form of each group, sorted by namespace and name.
    public func states(_ view: RuleView, _ filter: RuleFilter) -> [[UInt8]] {
        live(view.tenant).compactMap { loop in
            loop.state.shownRun.json(namespace: loop.state.key.namespace, interval: loop.interval, filter: filter, for: view.restriction)
        }
    }

    public func alerts(_ view: RuleView) -> [[UInt8]] {
        let ofRules = live(view.tenant).flatMap { view.visible($0.state.shownRun).alertsJSON }
        // Like a rule's alerts, those about agents concern the tenant's own systems, and not the server.
        let names = [SelfAlertCondition.sourceFailing, SelfAlertCondition.agentDown]
        let ofAgents = selfAlerts.firing(of: view.tenant).filter { names.contains($0.labels["alertname"] ?? "") && view.shows($0) }
        return ofRules + ofAgents.map(\.json)
    }

    func live(in view: RuleView) -> [GroupLoop] { live(view.tenant).filter { view.shows($0.state.run) } }

    /// Durable, and evaluated from its next time on, when it returns.
    public func set(_ group: RuleGroup, in view: RuleView, namespace: String) async throws(APIError) {
        let key = Key(tenant: view.tenant, namespace: namespace, name: group.name)
        let run = try Self.compile(group, in: view)
        try await documents.change { [self] () throws(APIError) in try put(run, key, in: view) }
    }

    static func compile(_ group: RuleGroup, in view: RuleView) throws(APIError) -> GroupRun {
        var group = group
        // Rejecting it would break clients that set such groups for remote write.
        if !view.coversSeries(of: group) { group.isRemoteWriteOnly = true }
        let run: GroupRun
        do throws(RuleMistake) {
            // What is evaluated now is what a restart will read.
            guard group.isKept(as: try RuleGroupReader().group(Array(group.yaml.utf8)).group) else {
                throw RuleMistake("its text cannot be stored unchanged: remove unusual characters", group: group.name)
            }
            run = try GroupRun(group)
        } catch { throw APIError(400, "\(error)\n") }
        guard view.shows(run) else { throw RuleView.groupOutside }
        return run
    }

    /// Must run in ``DocumentStore/change(_:)``.
    func put(_ run: GroupRun, _ key: Key, in view: RuleView, expecting: [Key: String] = [:]) throws(APIError) {
        let held = states(of: key.tenant)
        let replaced = held.first { $0.key == key }?.run
        guard replaced.map({ view.shows($0) }) ?? (view.showsAll || !isInvalid(key)) else { throw RuleView.nameTaken }
        try view.checkSeries(of: run.group, replacing: replaced?.group, among: held.map(\.run))
        try checkLimits(run.group, key)
        try refuseFiles(key.tenant, key.namespace)
        let current: GroupRun
        do throws(RuleMistake) { current = try evaluated(run.group, key, among: held.map(\.key)) } catch {
            throw APIError(400, "\(error)\n")
        }
        guard view.shows(current) else { throw RuleView.groupOutside }
        let record = RuleGroupRecord(key, body: run.group.yaml, changed: clock.now())
        var change = RuleChange()
        change.putting = [record]
        change.expecting = expecting
        try commit(change)
        install(current, key, written: run.group, body: record.body)
        authors.record(from: replaced?.group.rules ?? [], to: current.group.rules, in: key, by: view.author)
    }

    func isInvalid(_ key: Key) -> Bool { invalid.withLock { $0[key] != nil } }

    /// Empty if the catalog has no such group.
    func storedBody(of key: Key) throws(APIError) -> String {
        if let body = groups.withLock({ $0[key]?.body }) { return body }
        guard invalid.withLock({ $0[key] == nil }) else {
            throw APIError(
                409, "cannot change the group \(GoQuote.quoted(key.name)): its stored text is invalid; replace or delete the group\n")
        }
        return ""
    }

    /// Unlike in Loki, a tenant at or above the limit of groups can still edit those it has.
    private func checkLimits(_ group: RuleGroup, _ key: Key) throws(APIError) {
        let limits = tenants.limits(of: key.tenant).limits
        if limits.rulerMaxRulesPerRuleGroup > 0, group.rules.count > limits.rulerMaxRulesPerRuleGroup {
            throw APIError(
                400,
                "per-user rules per rule group limit (limit: \(limits.rulerMaxRulesPerRuleGroup) actual: \(group.rules.count)) exceeded\n")
        }
        let existing = states(of: key.tenant)
        if existing.contains(where: { $0.key == key }) || invalid.withLock({ $0[key] != nil }) { return }
        let count = existing.count + 1
        if limits.rulerMaxRuleGroupsPerTenant > 0, count > limits.rulerMaxRuleGroupsPerTenant {
            throw APIError(400, "per-user rule groups limit (limit: \(limits.rulerMaxRuleGroupsPerTenant) actual: \(count)) exceeded\n")
        }
    }

    /// Answers false when there was none.
    public func remove(in view: RuleView, namespace: String, name: String?) async throws(APIError) -> Bool {
        let tenant = view.tenant
        func isNamed(_ key: Key) -> Bool { key.tenant == tenant && key.namespace == namespace && (name == nil || key.name == name) }
        let removed = states(of: tenant).filter { isNamed($0.key) && view.shows($0.run) }
        // One that cannot be parsed can still be deleted.
        let keys = removed.map(\.key) + (view.showsAll ? invalid.withLock { $0.keys.filter(isNamed) } : [])
        if keys.isEmpty { return false }
        try await documents.change { [self] () throws(APIError) in try delete(keys, of: tenant, namespace) }
        return true
    }

    /// Must run in ``DocumentStore/change(_:)``.
    func delete(_ keys: [Key], of tenant: String, _ namespace: String, expecting: [Key: String] = [:]) throws(APIError) {
        try refuseFiles(tenant, namespace)
        var change = RuleChange()
        change.removing = keys
        change.expecting = expecting
        // The state stays until the group's last notifications are sent.
        for state in states(of: tenant) where keys.contains(state.key) { change.remembering[state.key] = state.text }
        try commit(change)
        invalid.withLock { for key in keys { $0[key] = nil } }
        for key in keys {
            uninstall(key)
            authors.record(from: [], to: [], in: key, by: "")
        }
    }

    /// The path of the rule file that defines the namespace.
    public func file(of tenant: String, _ namespace: String) -> String? {
        groups.withLock { $0.first { $0.key.tenant == tenant && $0.key.namespace == namespace && $0.value.file != nil }?.value.file }
    }

    private func refuseFiles(_ tenant: String, _ namespace: String) throws(APIError) {
        if file(of: tenant, namespace) != nil {
            throw APIError(400, "the namespace `\(namespace)` is a file of ruler.directory: change it there, or choose another name\n")
        }
    }

    private func commit(_ change: RuleChange) throws(APIError) {
        do throws(CatalogError) { try documents.commit(change) } catch { throw APIError(503, error.message + "\n") }
    }
}
