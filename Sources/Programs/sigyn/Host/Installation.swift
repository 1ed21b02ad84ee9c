import FoundationEssentials
import Glibc
import ServerConfig
import ServerSupport

/// The files and services of a package, or the directory of a server that is started by hand.
struct Installation {
    /// The prefix of the package's paths, from `SIGYN_ROOT`; normally empty.
    let root: String
    let config: HostFile
    let isPackaged: Bool

    init(config path: String?) {
        let prefix = HostFile(Self.variable("SIGYN_ROOT") ?? "/").path
        root = prefix == "/" ? "" : prefix
        let packaged = HostFile(root + LoadedConfig.packagedFile)
        let hasPackage = packaged.parent.exists || !root.isEmpty
        config = path.map(HostFile.init) ?? (hasPackage ? packaged : HostFile("sigyn.yaml"))
        isPackaged = config.path == packaged.path
    }

    static func variable(_ name: String) -> String? {
        ProcessInfo.processInfo.environment[name].flatMap { $0.isEmpty ? nil : $0 }
    }

    func file(_ path: String) -> HostFile { HostFile(root + path) }

    var defaultData: HostFile { isPackaged ? file("/var/lib/sigyn") : config.sibling("data") }

    var defaultBackups: HostFile {
        isPackaged ? file("/var/backups/sigyn") : config.sibling("backups")
    }

    var agentConfig: HostFile {
        isPackaged ? file("/etc/logship/logship.yaml") : config.sibling("logship.yaml")
    }

    /// Whether systemd runs the programs.
    var hasServices: Bool { systemctlPath != nil }

    /// Whether the unit's sandbox hides a path from the server.
    func hides(_ file: HostFile) -> Bool {
        hasServices
            && ["/home", "/root", "/run/user", "/tmp", "/var/tmp"].contains {
                file.isWithin(root + $0) || file.resolved.isWithin(root + $0)
            }
    }

    /// Does nothing without services.
    func systemctl(_ arguments: String...) throws(CommandFailure) {
        guard let systemctlPath else { return }
        guard try ChildProcess([systemctlPath] + arguments).finish() else {
            throw CommandFailure(sentence: "`systemctl \(arguments.joined(separator: " "))` failed")
        }
    }

    private var systemctlPath: String? {
        guard isPackaged else { return nil }
        let paths = (Self.variable("PATH") ?? "").split(separator: ":").map { "\($0)/systemctl" }
        guard let path = paths.first(where: { access($0, X_OK) == 0 }) else { return nil }
        // The machine's services do not belong to another root directory.
        guard root.isEmpty else {
            return ["/usr", "/bin"].contains(where: HostFile(path).resolved.isWithin) ? nil : path
        }
        let hasUnit = ["/lib", "/usr/lib", "/etc"].contains {
            HostFile($0 + "/systemd/system/sigyn.service").exists
        }
        return hasUnit && HostFile("/run/systemd/system").exists ? path : nil
    }
}
