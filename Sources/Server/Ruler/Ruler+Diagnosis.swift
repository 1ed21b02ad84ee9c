import LogCatalog
import LogModel
import Logging
import ObjectStores
import Rules
import ServerConfig
import ServerSupport

/// What `sigyn doctor` reports about alerting, without a running ruler.
extension Ruler {
    public static func firingSelfAlerts(in state: RuleState) throws(FormatError) -> [Alert] {
        try SelfAlertMonitor.firing(in: state)
    }

    /// Returns the receivers that were added through the API.
    public static func storedReceivers(in state: RuleState) throws -> [Receiver] {
        let bodies = state.bodies(of: .receiver).sorted { $0.key.id < $1.key.id }
        return try bodies.map { try StoredReceiver(id: $0.key.id, stored: $0.value).receiver }
    }

    /// Returns the number of active mutes whose fingerprints an upgrade may have changed.
    public static func earlierMutes(in state: RuleState, at time: Timestamp) throws -> Int {
        let stored = state.bodies(of: .silence)
        let silences = try stored.map { try Silence(id: $0.key.id, stored: $0.value) }
        return silences.count { $0.hasEarlierGrouping && $0.state(at: time) == .active }
    }

    /// Returns the rules in `ruler.directory`, each invalid file's error, and warnings of
    /// unreadable directories and misplaced files. Blocks on the disk.
    public static func ruleFiles(
        _ config: Config
    ) -> (rules: [Rule], errors: [String], warnings: [String]) {
        let log = Logger(label: "rules") { _ in SwiftLogNoOpLogHandler() }
        guard var folder = RuleFolder(config, log: log) else { return ([], [], []) }
        let rules = (folder.reload(isForced: true) ?? []).flatMap(\.groups.value).flatMap(\.rules)
        let warnings = folder.invalidDirectories.map(\.error) + folder.misplacedFiles()
        return (rules, folder.invalidFiles.map(\.error), warnings)
    }

    /// Returns a warning for each remote-write queue that has no receiver. Blocks on the disk.
    public static func queueWarnings(_ config: Config, receivers: [Receiver]) -> [String] {
        let directory = queueDirectory(config)
        let used = Set(receivers.filter(\.hasDiskQueue).map(\.name))
        let suffix = RemoteWriter.Format().suffix
        var warnings: [String] = []
        do throws(DiskError) {
            for name in try SystemDisk().list(directory).sorted() where !used.contains(name) {
                let queue = directory + "/" + name
                let files = try SystemDisk().list(queue)
                guard files.contains(where: { $0.hasSuffix(suffix) }) else { continue }
                warnings.append(
                    "the samples in \(queue) are not sent: "
                        + "name a remote_write receiver `\(name)`, or delete that directory")
            }
        } catch {
            if !error.isNotFound { warnings.append("cannot check remote-write queues: \(error)") }
        }
        return warnings
    }

    static func queueDirectory(_ config: Config) -> String {
        config.storage.directory + "/ruler"
    }
}
