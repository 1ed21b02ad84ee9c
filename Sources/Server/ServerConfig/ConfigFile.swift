import LogModel
import YAMLInput

/// A YAML file taken apart into keys and texts, each with its place.
public struct ConfigFile: Sendable {
    struct Entry: Equatable {
        var setting: String
        var value: String
        /// `config/sigyn.yaml:12:9`
        var place: String
    }

    private(set) var entries: [Entry] = []

    /// - Parameter name: the path as the user gave it, for messages.
    init(yaml: String, name: String) throws(ConfigError) {
        try read(ConfigNode(parsing: yaml, file: name, example: "auth_enabled: true"), prefix: "")
    }

    private mutating func read(_ section: ConfigNode, prefix: String) throws(ConfigError) {
        for (keyNode, node) in try section.entries(expected: "a mapping") {
            let key = prefix + (try keyNode.text())
            let isSection = SettingsTable.all.contains { $0.key.hasPrefix(key + ".") }
            let isSetting = SettingsTable.byKey[key] != nil
            // Without a value, or a section whose keys are all commented out: the default.
            if (isSetting || isSection) && node.isNull { continue }
            if let setting = SettingsTable.byKey[key] {
                entries.append(
                    Entry(setting: key, value: try Self.value(node, of: setting), place: node.place)
                )
            } else if isSection {
                if !node.isMapping {
                    throw node.error("\(key) is a section: indent its keys below it")
                }
                try read(node, prefix: key + ".")
            } else if let colon = key.firstIndex(of: ":") {
                // The value may be a secret.
                throw keyNode.error("`\(key[...colon])` needs a space after the colon")
            } else {
                throw keyNode.error("unknown key `\(key)`" + Self.suggestion(key))
            }
        }
    }

    /// The text of a setting's value, as ``Setting/set(_:in:)`` reads it.
    static func value(
        _ node: ConfigNode, of setting: Setting<Config>
    ) throws(ConfigError) -> String {
        if let text = node.string { return text }
        guard setting.kind.isList, let items = node.elements else {
            let found = node.isMapping ? "a mapping" : "a list"
            throw node.error("invalid \(setting.key): expected \(setting.kind.type), not \(found)")
        }
        for item in items where item.string?.contains(",") != false {
            throw item.error("invalid \(setting.key): expected a \(setting.kind.type)")
        }
        return try items.texts().joined(separator: ",")
    }

    /// `, did you mean …?` when a known key is near.
    static func suggestion(_ key: String) -> String {
        if key == "ruler.catch_up_delay" {
            return ": remove it, because rules wait until their lines have arrived"
        }
        let fromLoki = [
            "limits_config": "limits", "limits.retention_period": "retention.period",
            "server.http_listen_port": "server.listen",
            "server.http_listen_address": "server.listen",
            "runtime_config": "limits.per_tenant_override_config",
            "storage_config": "storage",
        ]
        if let near = fromLoki[key]
            ?? SettingText.nearest(to: key, in: SettingsTable.all.map(\.key))
        {
            return ", did you mean `\(near)`?"
        }
        // The right word in the wrong section.
        let word = key.split(separator: ".").last.map(String.init) ?? key
        if let known = SettingsTable.all.first(where: {
            $0.key.split(separator: ".").last.map(String.init) == word
        }) {
            return ", did you mean `\(known.key)`?"
        }
        return "; `sigyn check --template` lists the valid keys"
    }
}
