import LogCatalog
import LogModel
import Ruler
import ServerConfig

/// What an active server sends to, for the plans of `sigyn restore` and `sigyn activate`.
public enum OutsideContacts {
    /// Returns one line for each receiver, and for the backup location. They hold no secrets.
    public static func list(_ config: Config, rules: RuleState) -> [String] {
        var lines: [String] = []
        do { lines += try [Receiver](config.ruler).map(\.publicDescription) } catch {
            // The file may have been on the lost disk.
            lines.append("the receivers of the configuration, which cannot be read: \(error)")
        }
        do { lines += try Ruler.storedReceivers(in: rules).map(\.publicDescription) } catch {
            lines.append("the stored receivers, of which one cannot be read: \(error)")
        }
        if !config.backup.location.isEmpty {
            lines.append("\(config.backup.location), with scheduled backups")
        }
        return lines
    }
}
