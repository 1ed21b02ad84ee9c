import Glibc
import LogModel
import Logging
import ServerSupport
import Synchronization

/// What each tenant may do: the server's limits, and for single tenants those of a file that is read again whenever it changes. A file
/// that is wrong changes nothing, and says what is wrong. If it has new redaction rules, their tenants' pushes are rejected meanwhile.
public final class TenantTable: Sendable {
    /// How a file is told from what it was.
    private struct Mark: Equatable {
        var inode: UInt64
        var bytes: Int64
        var seconds: Int
        var nanoseconds: Int
    }

    private struct State {
        var overrides: Overrides
        /// The last valid file.
        var loaded: (text: String, overrides: Overrides)?
        var pending = PendingRedaction()
        var seen: Mark?
        /// Whether the file as it is now is in effect.
        var isCurrent = true
        var reloads = 0
        var failures = 0
        var listener: (@Sendable (Overrides) -> Void)?

        var announced: Overrides {
            var announced = overrides
            announced.isOutdated = !isCurrent
            return announced
        }
    }

    private let config: Config
    private let log: Logger
    private let state: Mutex<State>
    /// An older reading must not replace a newer one.
    private let polling = Mutex(())

    private var path: String { config.limits.perTenantOverrideConfig }

    public init(_ config: Config, log: Logger) {
        self.config = config
        self.log = log
        state = Mutex(State(overrides: Overrides(config)))
    }

    public func limits(of tenant: String) -> TenantLimits { state.withLock { $0.overrides }.limits(of: tenant) }

    /// The default limits, and those of each tenant that the file names.
    public var all: [TenantLimits] {
        let overrides = state.withLock { $0.overrides }
        return [overrides.others] + overrides.tenants.values
    }

    /// Whether any tenant has a daily quota.
    public var hasQuotas: Bool { state.withLock { $0.overrides }.hasQuotas }

    /// What a query over all of them is held against.
    public func limits(of tenants: [String]) -> Config.Limits {
        let overrides = state.withLock { $0.overrides }
        // Every push asks, and this module's generic calls are not optimized.
        if tenants.count == 1 { return overrides.limits(of: tenants[0]).limits }
        guard let first = tenants.first else { return overrides.others.limits }
        return tenants.dropFirst().reduce(overrides.limits(of: first).limits) { $0.strictest(overrides.limits(of: $1).limits) }
    }

    /// Calls `listener` with what holds now, and again whenever that changes.
    ///
    /// It runs under the table's lock, so that an older value never arrives after a newer one. It must not call the table.
    public func follow(_ listener: @escaping @Sendable (Overrides) -> Void) {
        state.withLock { state in
            state.listener = listener
            listener(state.announced)
        }
    }

    /// Reads the file for the first time; from now on it is watched.
    ///
    /// - Throws: ``ConfigError`` when it cannot be read or is wrong: a server does not start with limits that nobody meant.
    public func load() throws(ConfigError) {
        if path.isEmpty { return }
        try read(mark())
        let pause = config.limits.perTenantOverridePeriod
        OwnThread.start { [weak self] in
            while true {
                var rest = timespec(tv_sec: Int(pause / .nanosecondsPerSecond), tv_nsec: Int(pause % .nanosecondsPerSecond))
                nanosleep(&rest, nil)
                guard let self else { return }
                self.poll()
            }
        }
    }

    /// False while the file cannot be reloaded.
    public var isCurrent: Bool { state.withLock { $0.isCurrent } }

    /// Reads the file again if it has changed.
    public func poll() {
        polling.withLock { _ in if !path.isEmpty { poll(mark()) } }
    }

    private func poll(_ now: Mark?) {
        let (seen, pending) = state.withLock { ($0.seen, $0.pending) }
        // A missing key file can appear while the overrides stay the same.
        if now == seen && pending.isEmpty { return }
        do throws(ConfigError) {
            try read(now)
            log.info("overrides loaded", metadata: ["file": "\(path)", "tenants": "\(state.withLock { $0.overrides.tenants.count })"])
        } catch {
            rejectUnredactedPushes()
            if now == seen { return }
            state.withLock { state in
                state.seen = now
                state.isCurrent = false
                state.failures += 1
                state.listener?(state.announced)
            }
            log.error("cannot reload overrides, keeping the previous ones", metadata: ["error": "\(error)"])
        }
    }

    /// The previous rules would store what a new redaction rule of an invalid file is meant to remove.
    private func rejectUnredactedPushes() {
        // A file that cannot be read tells nothing new.
        guard let loaded = state.withLock({ $0.loaded }), let bytes = try? WatchedFiles.read(path) else { return }
        let text = (try? SavedText.decode(bytes)) ?? String(decoding: bytes, as: UTF8.self)
        let pending = PendingRedaction(in: text, loaded: loaded.text)
        let before = state.withLock { state in
            state.overrides = loaded.overrides.rejectingPushes(of: pending)
            return exchange(&state.pending, with: pending)
        }
        if pending.isEmpty || pending == before { return }
        let tenants = pending.affectsAll ? "all" : pending.tenants.sorted().joined(separator: ",")
        log.error("rejecting pushes until the new redaction rules can be loaded", metadata: ["file": "\(path)", "tenants": "\(tenants)"])
    }

    private func read(_ mark: Mark?) throws(ConfigError) {
        let text = try TextFile.read(path)
        // `generator > overrides.yaml` empties the file first, and leaves it empty if the generator fails.
        if state.withLock({ $0.overrides }).changesRetention(of: config), try OverridesFile.isBlank(text, name: path) {
            throw ConfigError(path, "the file is empty, which would remove all retention overrides; to remove them, write `overrides: {}`")
        }
        if state.withLock({ $0.overrides }).redacts, try OverridesFile.isBlank(text, name: path) {
            throw ConfigError(path, "the file is empty, which would remove all redaction rules; to remove them, write `overrides: {}`")
        }
        if state.withLock({ $0.overrides }).restrictsQueries(of: config), try OverridesFile.isBlank(text, name: path) {
            throw ConfigError(path, "the file is empty, which would remove all query restrictions; to remove them, write `overrides: {}`")
        }
        let overrides = try OverridesFile.parse(text, name: path, over: config)
        for mistake in overrides.mistakes { log.warning("\(mistake)") }
        if !overrides.ignored.isEmpty {
            log.warning(
                "ignoring keys that have no meaning in Sigyn",
                metadata: ["file": "\(path)", "keys": "\(overrides.ignored.sorted().joined(separator: ","))"])
        }
        state.withLock { state in
            state.overrides = overrides
            state.loaded = (text, overrides)
            state.pending = PendingRedaction()
            state.seen = mark
            state.isCurrent = true
            state.reloads += 1
            state.listener?(overrides)
        }
    }

    private func mark() -> Mark? {
        var status = stat()
        guard stat(path, &status) == 0 else { return nil }
        return Mark(
            inode: UInt64(status.st_ino), bytes: Int64(status.st_size), seconds: status.st_mtim.tv_sec, nanoseconds: status.st_mtim.tv_nsec)
    }

    public func write(to page: inout MetricsPage) {
        if path.isEmpty { return }
        let (tenants, isCurrent, reloads, failures) = state.withLock { ($0.overrides.tenants.count, $0.isCurrent, $0.reloads, $0.failures) }
        page.gauge(
            "sigyn_overrides_current", "1 if the last load of the overrides file succeeded.", isCurrent ? 1 : 0)
        page.gauge("sigyn_overrides_tenants", "Tenants with overrides.", Double(tenants))
        page.counter("sigyn_overrides_reads_total", "Successful loads of the overrides file.", reloads)
        page.counter("sigyn_overrides_failures_total", "Failed reloads of the overrides file.", failures)
    }
}
