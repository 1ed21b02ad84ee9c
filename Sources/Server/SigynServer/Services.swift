import Documents
import LogCatalog
import LogModel
import LogRetention
import LogStorage
import Logging
import LokiAPI
import ObjectStores
import Ruler
import Rules
import ServerConfig
import ServerSupport
import SharedCatalog
import StoreAdmin
import StoreTools
import Synchronization
import TenantData
import WorkScheduling

/// What requests are answered with once the store is open: the assembly of the layers below.
final class Services: Sendable {
    let config: Config
    let clock = WallClock.system
    let store: LogStore
    let intake: PushIntake
    let tails: TailService
    /// Nil: the server is alone.
    let cluster: Cluster?
    private let queryService: QueryService
    private let tenants: TenantTable
    let deletes: DeleteRequests
    let ageRules: AgeRules
    let backups: ScheduledBackups
    let destruction: DestructionWatch
    let source: QueryDataSource
    let deletePass: DeletePass
    let documents: DocumentStore
    let accounts: Accounts
    let searches: SavedSearchTable
    let resolutions: ErrorResolutionTable
    let errorViews: ErrorViewTable
    let volumeSettings: VolumeSettingsTable
    let ruler: Ruler
    let usage: UsageKeeper
    let senders: Senders
    let outageWatch: OutageWatch
    private let audit: AuditLog
    private let access: AccessControl
    /// Whether the store is a ``PassiveCopy``, or a copy whose ``Original`` runs.
    let isPassive: Bool
    private let log: Logger
    /// In the order of their start.
    private let running = Mutex<[any Service]>([])

    /// Opens the store; blocks until the write-ahead log is replayed.
    static func open(_ context: ServerContext) throws(StorageError) -> Services {
        try JournalCatalog.$isStarting.withValue(true) { Result { () throws(StorageError) in try Services(context) } }.get()
    }

    init(_ context: ServerContext) throws(StorageError) {
        config = context.loaded.config
        let log = context.log
        self.log = log
        (store, cluster) = try Self.openStore(context, clock: clock)
        documents = DocumentStore(directory: config.storage.directory, shared: cluster?.session.catalog)
        let records: RuleState
        do throws(CatalogError) { records = try documents.read() } catch { throw StorageError(.cannotOpen, error.message) }
        let isPassive = try CopyWatch.startsPassive(records, config, clock: clock, log: log)
        self.isPassive = isPassive
        do { try documents.commit(records.initTokenChange) } catch {
            log.warning("cannot give logq's token an owner, the next start tries again", metadata: ["error": "\(error)"])
        }
        accounts = Accounts(config, documents: documents, clock: clock, log: log)
        searches = SavedSearchTable(store: documents, clock: clock, log: log)
        resolutions = ErrorResolutionTable(store: documents, log: log)
        errorViews = ErrorViewTable(store: documents, log: log)
        // Before the store gets its first policy.
        volumeSettings = VolumeSettingsTable(store: documents, records: records, tenants: context.tenants, log: log)
        audit = context.audit
        access = context.access
        audit.attach(store)
        tenants = context.tenants
        let locations = BackupLocationUpdater(
            config, clock: clock, log: log, read: { [documents] in try documents.read() },
            commit: { [documents] change in try documents.exclusively { try documents.commit(change) } })
        backups = ScheduledBackups(config, rules: records, locations: locations, failures: store.failures, clock: clock, log: log)
        destruction = DestructionWatch(config, store: store, pool: context.scheduler.pools.reads, clock: clock, log: log)
        tenants.follow { [store, config, destruction, log = context.log] overrides in
            LoadMarkers(config).set(LoadMarkers.overrides, to: overrides.redactsPushes, log: log)
            destruction.follow(overrides)
            // Without a policy, nothing expires.
            if isPassive { return }
            store.retention.setPolicy(overrides.retention)
            // The invalid file may be an attempt to correct one of them.
            if overrides.isOutdated { store.retention.suspendWaitingAgeRules() }
        }
        // Peers delete nothing until they know this node's policy.
        store.retention.publish(isCatalogCurrent: true)
        senders = Senders(store: store, documents: documents, clock: clock, log: log)
        outageWatch = OutageWatch(config, activity: senders.activity, documents: documents, store: store, cluster: cluster, clock: clock)
        let rewrites = RewriteLedger(store: documents, log: log)
        ageRules = AgeRules(store: store, ledger: rewrites) { [tenants] in tenants.limits(of: $0).ageRules }
        deletes = try DeleteRequests(
            config.deletes, store: store, clock: clock, log: log, pool: context.scheduler.pools.state, ageRules: ageRules,
            mayErase: { [tenants] in !isPassive && tenants.limits(of: $0).limits.deletionMode == "filter-and-delete" },
            removeQuotations: { [rejections = context.rejections, senders] in
                rejections.removeMessages(of: $0)
                senders.activity.removeNames(of: $0)
            })
        store.erasure.followDeletes { [deletes] in deletes.follow($0) }
        usage = try UsageKeeper(store: store, documents: documents, tenants: tenants, clock: clock, log: log)
        // Not earlier: the usage keeper has caused the first reading of the documents.
        context.access.attach(accounts, hasLogs: !usage.storedBytes.isEmpty || senders.activity.lastSavedPush > 0)
        senders.activity.restore()
        // Only a single node's catalog is restored beside newer segments.
        do { if cluster == nil { try rewrites.createSeed() } } catch {
            log.warning("cannot store the key for masked lines, the next start tries again", metadata: ["error": "\(error)"])
        }
        context.tenantMetrics.admit(usage.storedBytes)
        let history = usage.history
        let resultRules = ResultRules(config.series)
        source = QueryDataSource(
            store: store, deletes: deletes, history: history, rules: resultRules, clock: clock, acceptsGaps: config.cluster.partialAnswers)
        let internalStreams = InternalStreamWriter(config.series, deletes: deletes)
        let scheduler = context.scheduler
        tails = TailService(config, source: source, scheduler: scheduler, clock: clock, metrics: context.metrics)
        queryService = QueryService(
            config, scheduler: scheduler, clock: clock, metrics: context.metrics, resolutions: resolutions.all(of:)
        ) { [cluster, store] in
            cluster?.distributor(of: $0, in: store)
        }
        deletePass = DeletePass(deletes, store: store, queries: queryService, log: log) { [cluster, store] in
            cluster?.flushOthers(store) ?? []
        } purgeJournal: { [cluster] in
            try cluster?.session.catalog?.purgeEndedRedactions()
        }
        let completeSource = QueryDataSource(
            store: store, deletes: deletes, history: history, rules: resultRules, clock: clock, acceptsGaps: false)
        let rules = RuleQueries(queryService, context: context, source: completeSource, clock: clock)
        let evidence = EvidenceCollector(activity: senders.activity, watch: outageWatch, store: store, cluster: cluster, clock: clock)
        ruler = try Ruler(
            config, tenants: tenants, scheduler: scheduler, log: log, documents: documents, diskPlan: store.diskPlan,
            work: { [store] in !isPassive && store.cluster.node == store.cluster.work.node ? store.cluster.work : nil },
            refreshWork: cluster == nil ? nil : Self.membershipRefresh(store, clock: clock), clock: clock, query: rules.answer,
            logs: { CauseQueries(access: .rule(rules, tenant: $0)) },
            recommended: { [hasNames = !config.limits.push.discoverServiceName.isEmpty] in
                RecommendedRules.file(of: $0, hasServiceNames: hasNames)
            },
            data: { [store, deletes] tenant in
                var data = rules.data(of: tenant, in: store, evidence: evidence)
                data.redactors = { deletes.redactors(of: tenant) }
                return data
            },
            results: { (entries, results, tenant) async throws(StorageError) in
                let excess = try await internalStreams.append(entries, tenant: tenant, origin: .ruler(results))
                return Dictionary(uniqueKeysWithValues: excess.map { ($0, internalStreams.limitMessage(for: $0)) })
            }, erasures: deletes.erasedTexts(of:))
        deletes.follow(ruleState: { [weak ruler] in ruler })
        resultRules.follow { [weak ruler] in ruler?.inputs(of: $0) ?? [] }
        intake = PushIntake(
            context, store: store, writer: EntryWriter(deletes), internalStreams: internalStreams, ledger: usage.ledger,
            activity: senders.activity, ruler: ruler, clock: clock)
        store.retention.checkSizeLimit()
        let disk = Monitor(DiskProbe(store: store, config: config))
        try ruler.load { [weak self, weak context] firing in
            guard let self, let context else { return [] }
            disk.withLock { $0.run() }
            intake.attempts.reportOverdue(seesRetries: store.cluster.neighbours.isEmpty)
            store.failures.record(.readiness, error: notReadyReason)
            let reading = HealthReading(
                context: context, services: self, now: clock.now(), firing: firing, isDiskNearlyFull: disk.withLock { $0.isNearlyFull })
            return HealthAlert.all.flatMap { $0.conditions(in: reading) }
        }
    }

    /// Why a load balancer should avoid this node.
    var notReadyReason: String? { store.fault?.message ?? cluster?.notReadyReason(store) }

    /// Returns a call that waits two seconds for the catalog. After a failure it does not try for a while, so that an outage delays no alerts.
    private static func membershipRefresh(_ store: LogStore, clock: WallClock) -> @Sendable () -> Void {
        let nextAttempt = Monitor(Int64.min)
        return {
            guard clock.monotonic() >= nextAttempt.withLock({ $0 }) else { return }
            do { try Budget.$current.withValue(Budget(timeout: 2 * .nanosecondsPerSecond)) { try store.cluster.readCatalog() } } catch {
                nextAttempt.withLock { $0 = clock.monotonic() + 10 * .nanosecondsPerSecond }
            }
        }
    }

    private static func openStore(_ context: ServerContext, clock: WallClock) throws(StorageError) -> (LogStore, Cluster?) {
        let (config, address, log) = (context.loaded.config, context.clusterAddress, context.log)
        var options = config.storageOptions
        options.enableDerivedObjects()
        options.readTagKeys = RewriteLedger.tagKeys
        (options.readMemory, options.maintenanceMemory) = (context.scheduler.pools.reads, context.scheduler.pools.maintenance)
        (options.openSegmentsMax, options.readRequestsMax) = (context.descriptors.segments, context.descriptors.bucketReads)
        func open(
            catalog: @escaping () throws(CatalogError) -> any Catalog, checkOwner: @escaping OwnerCheck, neighbours: Neighbours
        ) throws -> LogStore {
            try LogStore.open(
                directory: config.storage.directory, objects: config.segmentStore(), catalog: catalog, neighbours: neighbours,
                checkOwner: checkOwner, options: options, clock: clock
            ) { StorageLog.write($0, to: log) }
        }
        do {
            if config.catalog.store.isEmpty {
                try OriginalProbe.verifyPrefixIsFree(config, clock: clock, log: log)
                let ownership = try SingleNodeOwnership(config, log: log)
                return (try open(catalog: ownership.openCatalog, checkOwner: ownership.check, neighbours: .singleNode), nil)
            }
            let cluster = try Cluster(config, address: address, clock: clock, log: log)
            context.cluster = cluster
            let neighbours = cluster.neighbours(logs: try config.logStore(), keepsLog: config.keepsLog)
            let store = try open(catalog: cluster.join, checkOwner: cluster.session.checkOwner, neighbours: neighbours)
            // Until the first heartbeat it would take all rule groups and merges for its own.
            store.cluster.share(among: [store.cluster.node] + store.cluster.neighbours.map(\.node))
            try cluster.announceJoin(store)
            return (store, cluster)
        } catch { throw error as? StorageError ?? StorageError(.cannotOpen, "\(error)") }
    }

    /// Runs a request's queries within the limits of its scope.
    func queries(for trace: QueryTrace) -> QueryService { queryService.serving(trace) }

    /// Runs the shares of peers within the limits of these tenants.
    func queries(of tenants: [String]) -> QueryService { queryService.within(self.tenants.limits(of: tenants)) }

    func writeQueries(to page: inout MetricsPage) { queryService.write(to: &page) }

    /// Begins what runs in the background besides the store's own threads. ``close()`` stops it in reverse order.
    func start() {
        outageWatch.observeStart()
        var started: [any Service] = [
            senders.start { [weak self] in self?.notReadyReason != nil || self?.store.failures[.sharedCatalog].isFailing == true },
            usage.start(), destruction.start(deletes),
            accounts.uses.start { [access, accounts, store] in
                guard access.isOn, store.fault == nil else { return nil }
                return access.fileCredentials.all + accounts.snapshot.credentials.all
            },
        ]
        started += cluster?.start(store, following: documents) ?? []
        started.append(audit.start())
        if !isPassive {
            started += backups.start { [store] in store.cluster.work.isOurs("backup") }
            started.append(deletePass.start(interval: config.storage.maintenanceInterval))
        }
        started += [outageWatch.start(), ruler]
        started.append(
            CopyWatch(config: config, documents: documents, locations: backups.locations, isPassive: isPassive, clock: clock, log: log)
                .start())
        running.withLock { [started] in $0 = started }
    }

    /// Rejects what a passive copy does not do.
    func requireActive(to action: String) throws(APIError) {
        if isPassive { throw APIError(409, PassiveCopy.rejection(of: action) + "\n") }
    }

    /// Brings what other nodes have changed in the catalog, such as their delete requests.
    func readCatalog() async throws(APIError) {
        if store.cluster.node == 0 { return }
        if case .failure(let error) = await Blocking.waitForCatalog({ [store] () throws(StorageError) in try store.cluster.readCatalog() })
        {
            throw APIError(error)
        }
    }

    /// Brings the segments, pushes and queries that other nodes have recorded.
    func refreshUsage() async throws(APIError) {
        if store.cluster.node == 0 { return }
        let result = await Blocking.waitForCatalog { [store, usage] () throws(StorageError) in
            try store.cluster.readCatalog()
            try usage.refresh()
        }
        if case .failure(let error) = result { throw APIError(error) }
    }

    /// Ends what runs in the background, flushes, and lets the folder go.
    func close() async throws(StorageError) {
        for service in running.withLock({ $0 }).reversed() { await service.stop() }
        let result = await Blocking.runDedicated { [store, cluster] () throws(StorageError) in
            try store.close()
            store.tails.serveLastPolls()
            // Nothing is left on this disk: any other may go on.
            cluster?.session.end()
        }
        if case .failure(let error) = result { throw error }
    }

    /// All that was acknowledged before, by whichever server, is in segments when this returns.
    ///
    /// - Throws: ``APIError`` 503 when the disk is full or failing, or another server does not answer.
    func flush() async throws(APIError) {
        do throws(StorageError) { try await store.flush() } catch { throw APIError(error) }
        guard let cluster else { return }
        let result = await Blocking.run { [store] () throws(StorageError) in
            // A peer may have joined since the catalog was last read.
            try store.cluster.readCatalog()
            return cluster.flushOthers(store)
        }
        let left: [OtherServer]
        do throws(StorageError) { left = try result.get() } catch { throw APIError(error) }
        if !left.isEmpty {
            let names = left.map(\.label).joined(separator: ", ")
            throw APIError(503, "not flushed: \(names); the other nodes have flushed")
        }
    }
}
