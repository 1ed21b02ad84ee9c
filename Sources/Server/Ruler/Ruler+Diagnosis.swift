import LogCatalog
import LogModel
import Rules
import ServerConfig

/// What `sigyn doctor` reports about alerting, without a running ruler.
extension Ruler {
    public static func firingSelfAlerts(in state: RuleState) throws(FormatError) -> [Alert] {
        try SelfAlertMonitor.firing(in: state)
    }

    /// Returns the number of active mutes whose fingerprints an upgrade may have changed.
    public static func earlierMutes(in state: RuleState, at time: Timestamp) throws -> Int {
        let stored = state.memories.filter {
            $0.key.namespace.isEmpty && $0.key.name.hasPrefix(SilenceTable.prefix)
                && !$0.value.isEmpty
        }
        let silences = try stored.map { try Silence(id: $0.key.name, stored: $0.value) }
        return silences.count { $0.hasEarlierGrouping && $0.state(at: time) == .active }
    }

    /// Returns the rules in `ruler.directory`, and each invalid file's error. Blocks on the disk.
    public static func ruleFiles(_ config: Config) -> (rules: [Rule], errors: [String]) {
        var folder = RuleFolder(config.ruler.directory, authEnabled: config.authEnabled)
        guard let (files, errors) = folder.read() else { return ([], []) }
        return (files.flatMap(\.groups).flatMap(\.rules), errors)
    }
}
