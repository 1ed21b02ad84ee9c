import LogModel
import Logging
import ServerSupport
import Synchronization

/// What each tenant may do: the server's limits, and for single tenants those of a file that is read again whenever it changes. A file
/// that is wrong changes nothing, and says what is wrong. If it has new redaction rules, their tenants' pushes are rejected meanwhile.
public final class TenantTable: Sendable {
    private struct State {
        var overrides: Overrides
        /// The last valid file.
        var loaded: (text: String, overrides: Overrides)?
        var pending = PendingRedaction()
    }

    private let settings: Mutex<Config>
    private let path: String
    private let log: Logger
    private let file: ReloadedFile<State>
    private let listener = Mutex<(@Sendable (Overrides) -> Void)?>(nil)

    private let stored = Mutex<[String: VolumeSettings]>([:])
    /// The file's limits with the stored settings; nil while there are none.
    private let combined = Mutex<Overrides?>(nil)

    private var overrides: Overrides { combined.withLock { $0 } ?? file.value.overrides }
    private var config: Config { settings.withLock { $0 } }

    public init(_ config: Config, log: Logger) {
        settings = Mutex(config)
        path = config.limits.perTenantOverrideConfig
        self.log = log
        file = ReloadedFile("overrides", log: log) { State(overrides: Overrides(config)) }
    }

    public func limits(of tenant: String) -> TenantLimits { overrides.limits(of: tenant) }

    /// The limits of a tenant without its stored settings.
    public func configuredLimits(of tenant: String) -> TenantLimits {
        file.value.overrides.limits(of: tenant)
    }

    /// Why the tenant's stored rules have no effect; nil if they have.
    public func storedMistake(of tenant: String) -> String? { overrides.storedMistakes[tenant] }

    /// Takes the stored settings of all tenants.
    public func setStored(_ settings: [String: VolumeSettings]) {
        listener.withLock { listener in
            if stored.withLock({ exchange(&$0, with: settings) }) != settings {
                announce(to: listener)
            }
        }
    }

    /// It must run under the listener's lock, after each change.
    private func announce(to listener: (@Sendable (Overrides) -> Void)?) {
        let settings = stored.withLock { $0 }
        let all = settings.isEmpty ? nil : file.value.overrides.adding(settings)
        combined.withLock { $0 = all }
        for (tenant, mistake) in all?.storedMistakes ?? [:] {
            log.error("\(mistake)", metadata: ["tenant": "\(tenant)"])
        }
        listener?(overrides)
    }

    /// Whether any tenant has a daily quota.
    public var hasQuotas: Bool { overrides.hasQuotas }

    /// What a query over all of them is held against.
    public func limits(of tenants: [String]) -> Config.Limits {
        let overrides = overrides
        // Every push asks, and this module's generic calls are not optimized.
        if tenants.count == 1 { return overrides.limits(of: tenants[0]).limits }
        guard let first = tenants.first else { return overrides.others.limits }
        return tenants.dropFirst().reduce(overrides.limits(of: first).limits) {
            $0.strictest(overrides.limits(of: $1).limits)
        }
    }

    /// Calls `listener` with what holds now, and again whenever that changes.
    ///
    /// It runs under the table's lock, so that an older value never arrives after a newer one. It must not call the table.
    public func follow(_ listener: @escaping @Sendable (Overrides) -> Void) {
        self.listener.withLock { current in
            current = listener
            listener(overrides)
        }
    }

    /// Reads the file for the first time; from now on it is watched.
    ///
    /// - Throws: ``ConfigError`` when it cannot be read or is wrong: a server does not start with limits that nobody meant.
    public func load() throws(ConfigError) {
        if path.isEmpty { return }
        try file.load(read)
        let pause = config.limits.perTenantOverridePeriod
        PeriodicTask().start(after: pause) { [weak self] in
            guard let self else { return nil }
            poll()
            return pause
        }
    }

    /// False while the file cannot be reloaded.
    public var isCurrent: Bool { file.health.isCurrent }

    /// Reads the file again, over changed settings. While it is invalid, they wait with it.
    public func reload(over config: Config) {
        settings.withLock { $0 = config }
        guard path.isEmpty else { return poll(isForced: true) }
        listener.withLock { listener in
            file.reload(isForced: true) { State(overrides: Overrides(config)) }
            announce(to: listener)
        }
    }

    /// Reads the file again if it has changed.
    public func poll(isForced: Bool = false) {
        if path.isEmpty { return }
        listener.withLock { listener in
            let outcome = file.reload(isForced: isForced) {
                do { return try read() } catch {
                    rejectUnredactedPushes()
                    throw error
                }
            }
            if outcome == .failed { file.restrict { $0.overrides.isOutdated = true } }
            if outcome != .unchanged { announce(to: listener) }
            if outcome == .loaded {
                log.info(
                    "overrides loaded",
                    metadata: [
                        "file": "\(path)", "tenants": "\(file.value.overrides.tenants.count)",
                    ])
            }
        }
    }

    /// The previous rules would store what a new redaction rule of an invalid file is meant to remove.
    private func rejectUnredactedPushes() {
        // A file that is unreadable or blank tells nothing new.
        guard let loaded = file.value.loaded, let bytes = try? WatchedFiles.read(path) else {
            return
        }
        let text = (try? SavedText.decode(bytes)) ?? String(decoding: bytes, as: UTF8.self)
        if (try? ConfigNode(parsing: text, file: path, example: ""))?.isBlank == true { return }
        let pending = PendingRedaction(in: text, loaded: loaded.text)
        if pending == file.value.pending { return }
        file.restrict { state in
            state.overrides = loaded.overrides.rejectingPushes(of: pending)
            state.pending = pending
        }
        if pending.isEmpty { return }
        let tenants = pending.affectsAll ? "all" : pending.tenants.sorted().joined(separator: ",")
        log.error(
            "rejecting pushes until the new redaction rules can be loaded",
            metadata: ["file": "\(path)", "tenants": "\(tenants)"])
    }

    private func read() throws(ConfigError) -> State {
        let text = try TextFile.read(path)
        let overrides = try OverridesFile.load(text, over: config, replacing: overrides)
        for mistake in overrides.mistakes { log.warning("\(mistake)") }
        if !overrides.ignored.isEmpty {
            log.warning(
                "ignoring keys that have no meaning in Sigyn",
                metadata: [
                    "file": "\(path)",
                    "keys": "\(overrides.ignored.sorted().joined(separator: ","))",
                ])
        }
        return State(overrides: overrides, loaded: (text, overrides))
    }

    public func write(to page: inout MetricsPage) {
        if path.isEmpty { return }
        page.gauge(
            "sigyn_overrides_current", "1 if the last load of the overrides file succeeded.",
            isCurrent ? 1 : 0)
        page.gauge(
            "sigyn_overrides_tenants", "Tenants with overrides.",
            Double(file.value.overrides.tenants.count))
        page.counter(
            "sigyn_overrides_reads_total", "Successful loads of the overrides file.",
            file.health.loads)
        page.counter(
            "sigyn_overrides_failures_total", "Failed reloads of the overrides file.",
            file.health.failures)
    }
}
