import LogCatalog
import LogModel
import Rules
import ServerConfig

/// What `sigyn doctor` reports about alerting, without a running ruler.
extension Ruler {
    public static func firingSelfAlerts(in state: RuleState) throws(FormatError) -> [Alert] {
        try SelfAlertMonitor.firing(in: state)
    }

    /// Returns the error of each invalid file in `ruler.directory`. Blocks on the disk.
    public static func ruleFileErrors(_ config: Config) -> [String] {
        var folder = RuleFolder(config.ruler.directory, authEnabled: config.authEnabled)
        return folder.read()?.mistakes ?? []
    }
}
