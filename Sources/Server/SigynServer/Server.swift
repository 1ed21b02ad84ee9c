import BuildInfo
import CShims
import Glibc
import HTTPServer
import LogModel
import LogStorage
import Logging
import NIOCore
import ObjectStores
import PeerClient
import Ruler
import ServerConfig
import ServerSupport
import StoreAdmin
import WorkScheduling

/// The server: listens, opens the store, answers until it is told to stop.
///
///     try await Server(loaded).run { try load() }          // returns after SIGTERM, when all is flushed
public struct Server: Sendable {
    private enum Event: Sendable {
        case opened(Result<Services, StorageError>)
        case stopAsked
    }

    /// All of the stop must be over within 10 s; the log has everything, should the flush take longer.
    private static let stopSecondsMax = 9.5

    private let loaded: LoadedConfig
    private let context: ServerContext

    /// - Parameter pageFolder: where the files of the page for browsers are read instead of those in the program.
    /// - Throws: ``ServerError`` when a file that the configuration names cannot be used.
    public init(_ loaded: LoadedConfig, pageFolder: String? = nil) throws(ServerError) {
        self.loaded = loaded
        Self.fitProcess(to: loaded)
        let threshold = LogThreshold(Logger.Level(rawValue: loaded.config.server.logLevel) ?? .info)
        let log = Logger(label: "sigyn") { _ in StandardErrorLog(threshold) }
        do {
            context = try ServerContext(loaded: loaded, log: log, threshold: threshold, page: PageFiles(folder: pageFolder))
        } catch { throw ServerError(error.description) }
    }

    /// The allocator and the event loops would size themselves by the host's cores. Call this before any thread starts.
    private static func fitProcess(to loaded: LoadedConfig) {
        let (memory, cores) = (loaded.config.memory.max > 0 ? loaded.config.memory.max : .max, loaded.resources.cores)
        shim_malloc_configure(Int32(min(2 * cores, max(2, memory >> 27))), memory < 1 << 30)
        _ = setEventLoops
    }

    /// NIO accepts the suggestion once per process.
    private static let setEventLoops: Void = {
        NIOSingletons.groupLoopCountSuggestion = min(Resources.current.cores, max(2, Resources.current.memoryBytes >> 28))
    }()

    /// Rejects what ``run(rereading:)`` would, but neither listens nor opens the store.
    public func check() throws(ServerError) {
        do throws(ConfigError) { try Preflight.check(context) } catch { throw ServerError(error.description) }
    }

    /// Runs ``check()``, and warns of invalid rule files.
    public func review() throws(ServerError) {
        try check()
        for error in Ruler.ruleFiles(loaded.config).errors {
            context.log.warning(
                "a rule file is invalid, so its rules will not run", metadata: ["error": "\(error)"])
        }
    }

    /// Whether it requires credentials, and has none yet.
    public var lacksCredentials: Bool { loaded.config.requiresAccounts && !context.access.isSetUp }

    /// - Parameter reread: reads the configuration again, on SIGHUP.
    public func run(rereading reread: @escaping @Sendable () throws -> LoadedConfig) async throws(ServerError) {
        let (events, event) = AsyncStream.makeStream(of: Event.self)
        Signals.handle(stop: { event.yield(.stopAsked) }, reload: { [context] in context.reload(reread) })
        try check()

        let firstStart = FirstStart(loaded.config)
        let http = try listener()
        context.watchFiles()
        for warning in [loaded.memoryWarning, context.descriptors.warning] { if let warning { context.log.warning("\(warning)") } }
        context.memory.start(shed: context.scheduler.shedQuery) { [context] in context.services?.store.flushEarly() }
        let port = try await http.start()
        let listeners = [http, try await context.startGRPCListener()].compactMap { $0 }
        let inner = try await innerListener()
        noteLongReplay()
        Task { [context] in
            event.yield(.opened(await Blocking.runDedicated { () throws(StorageError) in try Services.open(context) }))
        }
        for await event in events {
            switch event {
            case .opened(.success(let services)):
                warnOfOpenDoors()
                await Blocking.run { firstStart.mark(log: context.log) }.get()
                await Blocking.run { makeDataPrivate() }.get()
                context.access.signOn.start()
                services.start()
                context.phase = .ready(services)
                context.log.info(
                    "ready",
                    metadata: [
                        "listen": "\(loaded.config.server.listen)", "port": "\(port)", "data": "\(loaded.config.storage.directory)",
                        "version": "\(SigynVersion.number)", "commit": "\(SigynVersion.commit)",
                        "memory_max": "\(MemoryPlan.text(loaded.config.memory.max))", "cores": "\(loaded.resources.cores)",
                    ])
            case .opened(.failure(let error)):
                for listener in listeners { listener.abandon() }
                inner?.abandon()
                throw ServerError(error.message)
            case .stopAsked:
                return try await stop(listeners, inner)
            }
        }
    }

    /// Covers the entries that can hold log text. Blocks.
    private func makeDataPrivate() {
        let names = ["wal", "wal-damaged", "segments", "error-index", "cache", "ruler", "self-alerts.json"]
        let warnings = SystemDisk().makePrivate(in: loaded.config.storage.directory) { name in
            names.contains(name) || name.hasPrefix("catalog.sqlite") || name.hasPrefix("wal-forgotten-")
        }
        for warning in warnings { context.log.warning("\(warning)") }
    }

    private func warnOfOpenDoors() {
        if context.access.awaitsSetup {
            let wasOpen = context.access.acceptsFormerAgents
            let upgrade = "; it was open before, so it accepts pushes without a token until then (see the upgrade steps in CHANGELOG.md)"
            return context.log.warning("\(AccessRefusal.setupAdvice)\(wasOpen ? upgrade : "")")
        }
        guard let address = ListenAddress(loaded.config.server.listen), !address.isLoopback else { return }
        let listen: Logger.Metadata = ["listen": "\(loaded.config.server.listen)"]
        if !context.access.isOn {
            context.log.warning(
                "LISTENING WITHOUT AUTHENTICATION: anyone who can reach this address can push, read and delete; run `sigyn setup-link`, or remove auth.required: false",
                metadata: listen)
        } else if context.tls == nil {
            context.log.warning(
                "passwords and tokens are sent unencrypted: set tls.certificate_file, or listen on 127.0.0.1 behind a TLS proxy",
                metadata: listen)
        }
    }

    private func listener() throws(ServerError) -> HTTPListener {
        do {
            return try HTTPListener(
                loaded.config.server, tls: context.tls, connections: context.connections, bounds: context.bounds, log: context.log,
                front: HTTPFront(answer: RouteTable(context).answer))
        } catch {
            throw ServerError("\(error)")
        }
    }

    /// For other servers over the same catalog; nil: there are none.
    private func innerListener() async throws(ServerError) -> HTTPListener? {
        let config = loaded.config
        if config.catalog.store.isEmpty { return nil }
        var inner = config.server
        inner.listen = config.cluster.listen
        let listener: HTTPListener
        do {
            let plan = context.descriptors
            let connections = ConnectionCounts(limit: plan.peerConnections, byAddress: 0, rejectedMax: 0, isLimitedByOpenFiles: true)
            listener = try HTTPListener(
                inner, peerIdentity: { [context] in context.cluster?.session.key?.identity }, connections: connections,
                log: context.log, front: HTTPFront(answer: ClusterRoutes(context).answer))
        } catch { throw ServerError("cluster.listen: \(error)") }
        let port: Int
        do throws(ServerError) { port = try await listener.start() } catch {
            throw ServerError("cluster.listen: \(error.description.replacing("--listen", with: "cluster.listen"))")
        }
        let host = config.clusterHost
        context.clusterAddress = config.cluster.address.isEmpty ? host.address + ":\(port)" : config.cluster.address
        let metadata: Logger.Metadata = ["address": "\(context.clusterAddress)", "listen": "\(config.cluster.listen)"]
        if config.cluster.address.isEmpty, let doubt = host.doubt {
            context.log.warning("peers on other machines may not reach this node, as \(doubt): set cluster.address", metadata: metadata)
        } else {
            context.log.info("peers reach this node at its cluster address", metadata: metadata)
        }
        return listener
    }

    private func noteLongReplay() {
        Task { [context] in
            try await Task.sleep(for: .seconds(2))
            if case .starting = context.phase { context.log.info("replaying the WAL") }
        }
    }

    private func stop(_ listeners: [HTTPListener], _ inner: HTTPListener?) async throws(ServerError) {
        let log = context.log
        log.info("stopping")
        OwnThread.start {
            usleep(UInt32(Self.stopSecondsMax * 1e6))
            log.warning("the final flush timed out, unflushed entries remain in the WAL")
            StandardError.flushBeforeExit()
            _exit(0)
        }
        let services = context.services
        context.phase = .stopping(services)
        services?.tails.stop()
        let seconds = Double(loaded.config.server.stopTimeout) / 1e9
        await withDiscardingTaskGroup { group in
            for listener in listeners { group.addTask { await listener.stop(seconds: seconds) } }
        }
        // While the log is replayed nothing new was taken that would have to be flushed.
        guard let services else { return }
        do throws(StorageError) { try await services.close() } catch {
            throw ServerError("the final flush failed, unflushed entries remain in the WAL: \(error.message)")
        }
        // Until here others could ask for what was not in segments yet.
        inner?.abandon()
        log.info("stopped")
    }
}
