import Glibc
import HTTPServer
import LogModel
import Logging
import ObjectStores
import Ruler
import ServerConfig
import ServerSupport
import WorkScheduling

/// Looks at all that a server needs before it is started, or while it runs, and changes no data.
public struct Doctor {
    public struct Finding: Equatable, Sendable {
        public enum Grade: String, Sendable {
            case fine = "ok"
            /// Production needs it.
            case missing
            /// It runs, and somebody should know.
            case warning
            case wrong
        }

        public var grade: Grade
        /// What was looked at, and with a fault what to do.
        public var text: String
    }

    private let loaded: LoadedConfig
    private let config: Config
    private let clock: WallClock
    public private(set) var findings: [Finding] = []

    public init(_ loaded: LoadedConfig, clock: WallClock = .system) {
        self.loaded = loaded
        config = loaded.config
        self.clock = clock
    }

    /// Blocks on disk and bucket.
    public mutating func run() {
        files()
        certificate()
        doors()
        folder()
        diskSpace()
        let store = StoreDiagnosis(loaded, clock: clock)
        findings += store.findings
        descriptors()
        memory()
        guard let state = store.state else { return }
        findings += ProductionDiagnosis(config: config, state: state, clock: clock).findings
    }

    private mutating func add(_ grade: Finding.Grade, _ text: String) { findings.append(Finding(grade: grade, text: text)) }

    /// Adds what is wrong, or the text.
    private mutating func check(_ text: String, _ work: () throws(ConfigError) -> Void) {
        do throws(ConfigError) {
            try work()
            add(.fine, text)
        } catch { add(.wrong, error.description) }
    }

    /// Files that the configuration names.
    private mutating func files() {
        add(.fine, "the configuration")
        let (loaded, config) = (loaded, config)
        let log = Logger(label: "doctor") { _ in SwiftLogNoOpLogHandler() }
        var warnings = config.monthMistakes
        defer { for warning in warnings { add(.warning, warning) } }
        if !config.limits.perTenantOverrideConfig.isEmpty {
            check("tenant overrides, \(config.limits.perTenantOverrideConfig)") { () throws(ConfigError) in
                warnings += try loaded.checkOverrides()
            }
        }
        if !config.auth.credentialsFile.isEmpty {
            check("credentials, \(config.auth.credentialsFile)") { () throws(ConfigError) in
                warnings += try AccessControl(config, log: log).warnings
            }
        }
        if config.oidc.isOn {
            check("roles, \(config.oidc.rolesFile)") { () throws(ConfigError) in _ = try SignOn(config, log: log) }
        }
        if !config.oidc.issuer.isEmpty {
            check("identity provider, \(config.oidc.issuer)") { () throws(ConfigError) in try SignOn(config, log: log).checkProvider() }
        }
        if !config.ruler.receiversFile.isEmpty {
            check("alert receivers, \(config.ruler.receiversFile)") { () throws(ConfigError) in _ = try [Receiver](config.ruler) }
        }
        if !config.ruler.directory.isEmpty {
            let (_, errors, warnings) = Ruler.ruleFiles(config)
            for error in errors { add(.wrong, "invalid rule file, whose rules the server does not load: \(error)") }
            for warning in warnings { add(.warning, warning) }
            if errors.isEmpty && warnings.isEmpty {
                add(.fine, "rule files, \(config.ruler.directory)")
            }
        }
    }

    private mutating func certificate() {
        if !config.tls.isOn { return }
        do throws(ConfigError) {
            let days = (try ServerTLS.notAfter(config.tls) - Int(clock.now() / .nanosecondsPerSecond)) / 86_400
            let text = "the certificate, \(config.tls.certificateFile)"
            if days < 0 {
                add(.wrong, "\(text), has expired: clients reject it; renew it")
            } else {
                add(days < 14 ? .warning : .fine, "\(text), expires in \(days) days")
            }
        } catch { add(.wrong, error.description) }
    }

    private mutating func doors() {
        guard let address = ListenAddress(config.server.listen) else { return }
        if !address.isLoopback && (try? HostAccess(config).isClosed()) != true {
            add(.warning, "\(config.server.listen) has no authentication: run `sigyn init`, or remove auth.required: false")
        }
    }

    private mutating func folder() {
        let path = config.storage.directory
        guard access(path, F_OK) == 0 else {
            let parent = path.lastIndex(of: "/").map { $0 == path.startIndex ? "/" : String(path[..<$0]) } ?? "."
            if access(parent, W_OK) == 0 { return add(.fine, "the data directory, \(path), will be created") }
            return add(.wrong, "the data directory, \(path), does not exist, and this user cannot create it: \(reason())")
        }
        guard access(path, R_OK | W_OK | X_OK) == 0 else {
            return add(.wrong, "the data directory, \(path), is not writable by this user: \(reason()); run this as the server's user")
        }
        if let damaged = try? SystemDisk().list(path + "/wal-damaged"), !damaged.isEmpty {
            add(
                .warning,
                "\(path)/wal-damaged has \(damaged.count) corrupt WAL ranges: check the disk's health"
            )
        }
    }

    private mutating func diskSpace() {
        do throws(DiskError) { findings += try DiskDiagnosis(config).findings } catch { add(.wrong, "the data directory: \(error)") }
    }

    private mutating func descriptors() {
        let plan = DescriptorPlan(config, limit: Resources.raiseOpenFileLimit(), threads: loaded.memoryPlan.queryThreads)
        if let warning = plan.warning { add(.warning, warning) } else { add(.fine, "the open file limit is \(plan.limit)") }
    }

    private mutating func memory() {
        if let warning = loaded.memoryWarning { return add(.warning, warning) }
        let (available, wanted) = (loaded.resources.memoryBytes, config.memory.max > 0 ? config.memory.max : loaded.memoryPlan.bytes)
        let text = "\(MemoryPlan.text(available)) of memory is available, and the server may use \(MemoryPlan.text(wanted))"
        if wanted <= available { add(.fine, text) } else { add(.warning, "\(text): set memory.max to auto") }
    }

    private func reason() -> String { String(cString: strerror(errno)) }
}
