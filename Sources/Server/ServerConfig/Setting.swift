import LogModel
// `Setting` is part of this module's API.
@_exported import Settings

/// The server's settings are flat: a dotted key such as `wal.sync`, and one text from the file, the environment or a flag.
extension Setting<Config> {
    var kind: Field {
        guard let field else { preconditionFailure("\(key) cannot be set from the environment") }
        return field
    }

    /// `wal.sync_interval` → `SIGYN_WAL_SYNC_INTERVAL`.
    var environmentVariable: String {
        "SIGYN_" + String(key.uppercased().map { $0 == "." ? "_" : $0 })
    }

    /// Sets the value in `config`, or returns what is wrong with the text. Commas separate the items of a list.
    func set(_ text: String, in config: inout Config) -> String? {
        let items = kind.isList ? text.split(separator: ",").map { $0.trimmingSpaces() }.filter { !$0.isEmpty } : [text]
        do throws(InvalidValue) { try kind.assign(items, &config) } catch {
            switch error {
            case .unexpected(let text, let expected): return "invalid \(key) `\(text)`: expected \(expected)"
            case .other(let reason): return "\(key) \(reason)"
            }
        }
        return nil
    }

    /// The value in the form that ``set(_:in:)`` reads, except that secrets are redacted.
    func text(in config: Config) -> String { kind.items(config).joined(separator: ",") }
}
