import LogModel
import YAMLInput
import Yams

/// A YAML file taken apart into keys and texts, each with its place.
public struct ConfigFile: Sendable {
    struct Entry: Equatable {
        var setting: String
        var value: String
        /// `config/sigyn.yaml:12:9`
        var place: String
    }

    private(set) var entries: [Entry] = []
    private let name: String

    /// - Parameter name: the path as the user gave it, for messages.
    init(yaml: String, name: String) throws(ConfigError) {
        self.name = name
        if let mapping = try Self.mapping(yaml, name, example: "auth_enabled: true") { try read(mapping, prefix: "") }
    }

    /// The keys and values of a YAML text; nil when there are none.
    public static func mapping(_ yaml: String, _ name: String, example: String) throws(ConfigError) -> Node.Mapping? {
        let root: Node?
        do throws(YAMLInput.SyntaxError) { root = try YAMLInput.settings(yaml) } catch {
            throw ConfigError(
                ([name] + [error.line, error.column].compactMap { $0.map(String.init) }).joined(separator: ":"), error.problem)
        }
        guard let root else { return nil }
        guard case .mapping(let mapping) = root else {
            throw ConfigError(place(root, in: name), "the file must be a YAML mapping, such as `\(example)`")
        }
        return mapping
    }

    private mutating func read(_ mapping: Node.Mapping, prefix: String) throws(ConfigError) {
        for (keyNode, node) in mapping {
            guard case .scalar(let scalar) = keyNode else { throw ConfigError(place(keyNode), "a key must be a string") }
            let key = prefix + scalar.string
            let isSection = SettingsTable.all.contains { $0.key.hasPrefix(key + ".") }
            let isSetting = SettingsTable.byKey[key] != nil
            // Without a value, or a section whose keys are all commented out: the default.
            if (isSetting || isSection) && node.isNull { continue }
            if let setting = SettingsTable.byKey[key] {
                entries.append(Entry(setting: key, value: try Self.value(node, of: setting, in: name), place: place(node)))
            } else if isSection {
                guard case .mapping(let inner) = node else {
                    throw ConfigError(place(node), "\(key) is a section: indent its keys below it")
                }
                try read(inner, prefix: key + ".")
            } else if let colon = key.firstIndex(of: ":") {
                // The value may be a secret.
                throw ConfigError(place(keyNode), "`\(key[...colon])` needs a space after the colon")
            } else {
                throw ConfigError(place(keyNode), "unknown key `\(key)`" + Self.suggestion(key))
            }
        }
    }

    /// The text of a setting's value, as ``Setting/set(_:in:)`` reads it.
    static func value(_ node: Node, of setting: Setting<Config>, in name: String) throws(ConfigError) -> String {
        switch node {
        case .scalar(let scalar): return scalar.string
        case .sequence(let sequence):
            guard setting.kind.isList else {
                throw ConfigError(place(node, in: name), "invalid \(setting.key): expected \(setting.kind.type), not a list")
            }
            var items: [String] = []
            for item in sequence {
                guard case .scalar(let scalar) = item, !scalar.string.contains(",") else {
                    throw ConfigError(place(item, in: name), "invalid \(setting.key): expected a \(setting.kind.type)")
                }
                items.append(scalar.string)
            }
            return items.joined(separator: ",")
        default: throw ConfigError(place(node, in: name), "invalid \(setting.key): expected \(setting.kind.type), not a mapping")
        }
    }

    private func place(_ node: Node) -> String { Self.place(node, in: name) }

    public static func place(_ node: Node, in name: String) -> String {
        guard let mark = node.mark else { return name }
        return "\(name):\(mark.line):\(mark.column)"
    }

    /// `, did you mean …?` when a known key is near.
    static func suggestion(_ key: String) -> String {
        let fromLoki = [
            "limits_config": "limits", "limits.retention_period": "retention.period", "server.http_listen_port": "server.listen",
            "server.http_listen_address": "server.listen", "runtime_config": "limits.per_tenant_override_config",
            "storage_config": "storage",
        ]
        if let near = fromLoki[key] ?? SettingText.nearest(to: key, in: SettingsTable.all.map(\.key)) { return ", did you mean `\(near)`?" }
        // The right word in the wrong section.
        let word = key.split(separator: ".").last.map(String.init) ?? key
        if let known = SettingsTable.all.first(where: { $0.key.split(separator: ".").last.map(String.init) == word }) {
            return ", did you mean `\(known.key)`?"
        }
        return "; `sigyn check --template` lists the valid keys"
    }
}
