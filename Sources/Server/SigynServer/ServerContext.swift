import HTTPServer
import LogModel
import LogStorage
import Logging
import Ruler
import ServerConfig
import ServerSupport
import Synchronization
import TenantData
import WorkScheduling

/// What there is from the first request on, before the store is open.
final class ServerContext: Sendable {
    enum Phase: Sendable {
        case starting
        case ready(Services)
        /// Requests under way are finished.
        case stopping(Services?)
    }

    /// The settings at startup.
    let loaded: LoadedConfig
    let log: Logger
    let threshold: LogThreshold
    let metrics = ServerMetrics()
    /// The limits of tenants; the file with those of single ones is read by `load()`.
    let tenants: TenantTable
    let bounds = BoundMetrics()
    let connections: ConnectionCounts
    let memory: MemoryWatch
    let scheduler: WorkScheduler
    let descriptors: DescriptorPlan
    let hosts: HostCheck
    let access: AccessControl
    let audit: AuditLog
    let proxies: TrustedProxies
    let running = RunningQueries()
    let rejections: RejectionLog
    let tenantMetrics: TenantMetrics
    let page: PageFiles
    /// Nil: plain HTTP.
    let tls: ServerTLS?
    private let grants: GrantHistory
    private let current = Mutex(Phase.starting)
    private let reloads: Mutex<ReloadStatus>
    private let innerAddress = Mutex("")
    private let ownCluster = Mutex<Cluster?>(nil)

    /// - Throws: ``ConfigError`` when a file that the configuration names cannot be used.
    init(
        loaded: LoadedConfig, log: Logger, threshold: LogThreshold = LogThreshold(.info), page: PageFiles = PageFiles()
    ) throws(ConfigError) {
        self.loaded = loaded
        self.log = log
        self.threshold = threshold
        self.page = page
        reloads = Mutex(ReloadStatus(settings: loaded))
        tenants = TenantTable(loaded.config, log: log)
        memory = MemoryWatch(max: loaded.config.memory.max, bounds: bounds)
        let plan = loaded.memoryPlan
        scheduler = WorkScheduler(loaded.config, plan: plan, bounds: bounds)
        descriptors = DescriptorPlan(loaded.config, limit: Resources.raiseOpenFileLimit(), threads: plan.queryThreads)
        connections = ConnectionCounts(
            limit: descriptors.connections, byAddress: loaded.config.server.connectionsPerAddressMax, rejectedMax: descriptors.rejected,
            isLimitedByOpenFiles: descriptors.connections != loaded.config.server.connectionsMax)
        rejections = RejectionLog(log: log)
        hosts = HostCheck(loaded.config, log: log)
        access = try AccessControl(loaded.config, log: log)
        audit = AuditLog(loaded.config.audit, hasAuthentication: { [access] in access.isOn }, log: log)
        proxies = TrustedProxies(loaded.config.audit.trustedProxies)
        grants = GrantHistory(audit)
        tenantMetrics = TenantMetrics(tenantsMax: loaded.config.usage.metricTenantsMax)
        tls = loaded.config.tls.isOn ? try ServerTLS(loaded.config.tls, log: log) : nil
    }

    /// Where other servers over the same catalog find this one; empty: nowhere.
    var clusterAddress: String {
        get { innerAddress.withLock { $0 } }
        set { innerAddress.withLock { $0 = newValue } }
    }

    /// Set before the store is open, because peers announce their join during the start too. Nil on a single node.
    var cluster: Cluster? {
        get { ownCluster.withLock { $0 } }
        set { ownCluster.withLock { $0 = newValue } }
    }

    var phase: Phase {
        get { current.withLock { $0 } }
        set { current.withLock { $0 = newValue } }
    }

    /// Looks for new certificates, credentials and receivers for ever, on a thread of its own.
    func watchFiles() {
        grants.record(access)
        PeriodicTask().start(every: loaded.config.server.reloadInterval) { [self] in reloadWatchedFiles(isForced: false) }
    }

    private func reloadWatchedFiles(isForced: Bool) {
        tls?.reload(isForced: isForced)
        access.reload(isForced: isForced)
        grants.record(access)
        services?.ruler.notifier.reload(isForced: isForced)
    }

    var reloadStatus: ReloadStatus { reloads.withLock { $0 } }

    /// For SIGHUP: reads now the files that are otherwise polled, and the reloadable settings. Other changed settings are named.
    func reload(_ reread: () throws -> LoadedConfig) {
        var status = reloadStatus
        do {
            let remaining = status.settings.reload(from: try reread())
            if !remaining.isEmpty {
                log.warning("these settings need a restart", metadata: ["settings": "\(remaining.joined(separator: ","))"])
            }
            status.needsRestart = !remaining.isEmpty
            status.isSuccessful = true
        } catch {
            log.error("the configuration is invalid, so a restart would fail", metadata: ["error": "\(error)"])
            status.isSuccessful = false
        }
        let config = status.settings.config
        if status.isSuccessful { threshold.level = LogThreshold.level(named: config.server.logLevel) ?? threshold.level }
        reloadWatchedFiles(isForced: true)
        tenants.reload(over: config)
        services?.ruler.pollFolder(isForced: true)
        let areCurrent = [tls?.isCurrent, access.isCurrent, access.signOn.isCurrent, tenants.isCurrent, services?.ruler.isCurrent]
        if areCurrent.contains(false) {
            log.error("the reload is incomplete: see the previous errors")
            status.isSuccessful = false
        }
        status.count += 1
        reloads.withLock { [status] in $0 = status }
        if status.isSuccessful { log.info("reloaded") }
    }

    /// Nil when the store is open and the server is not stopping; else what clients of `/ready` read.
    var notReadyReason: String? {
        switch phase {
        case .starting: "Sigyn is starting: the write-ahead log is being replayed"
        case .ready(let services): services.notReadyReason
        case .stopping: "Sigyn is stopping"
        }
    }

    /// Also there while stopping.
    var services: Services? {
        switch phase {
        case .starting: nil
        case .ready(let services): services
        case .stopping(let services): services
        }
    }
}
