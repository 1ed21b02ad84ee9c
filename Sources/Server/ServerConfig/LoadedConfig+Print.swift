import LogModel
import LokiAPI

extension LoadedConfig {
    /// The effective configuration as YAML that can be fed back, with the origin of each value behind it.
    ///
    /// - Parameter onlyChanged: leave out what has its default.
    public func yaml(onlyChanged: Bool = false) -> String {
        Self.sections(of: SettingsTable.all.filter { !onlyChanged || origins[$0.key] != nil }) { setting in
            let value = setting.yaml(in: config)
            let name = setting.yamlIndent + (setting.isUnset(in: config) ? "# " : "") + setting.yamlName
            let padding = String(repeating: " ", count: max(1, 60 - name.count - value.count))
            return "\(name): \(value)\(padding)# \(origin(of: setting.key))\n"
        }
    }

    private func origin(of key: String) -> String {
        if key == "memory.max" && config.memory.isAuto && config.memory.max > 0 {
            let source = resources.isMemoryFromCgroup ? "the cgroup's limit" : "the machine's memory"
            return "\(origins[key] ?? "default"): \(MemoryPlan.text(config.memory.max)), derived from \(source)"
        }
        return origins[key] ?? (scaled.contains(key) ? "default, scaled to memory.max" : "default")
    }

    /// A YAML file with every key, its default and what it means: config/sigyn.yaml.
    public static func template() -> String {
        let defaults = Config()
        var text = "# Every setting with its default. Uncomment the ones that you change.\n"
        text +=
            "# Sizes: 256KiB, 4MB (1 MB = 1024 KB, as in Loki). Durations: 500ms, 1h, 30d. `sigyn check --config FILE` shows the result.\n\n"
        return text
            + sections { setting in
                "\(setting.yamlIndent)# \(setting.meaning) [\(setting.kind.type)]\n\(setting.yamlIndent)# \(setting.yamlName): \(setting.yaml(in: defaults))\n"
            }
    }

    /// The table of docs/reference/configuration.md.
    public static func markdown() -> String {
        let defaults = Config()
        var text = """
            # Server configuration

            Settings come from the defaults, a YAML file (`sigyn serve --config FILE`), environment variables and flags; later ones take
            precedence. Unknown keys are errors.

            - Sizes have a unit: `256KiB`, `4MB`. As in Loki, KB, MB and GB are multiples of 1024, like KiB, MiB and GiB.
            - Durations: `500ms`, `1h`, `1h30m`, `30d`.
            - `sigyn check [--config FILE]` validates the configuration and prints each value with its origin; `GET /config` does so for
              a running server. `sigyn check --template` prints a file with every key, and `sigyn check --markdown` generates this reference.
            - Flags: `--config FILE`, `--listen HOST:PORT` (`server.listen`), `--data DIR` (`storage.directory`), `--store LOCATION`
              (`storage.store`).

            The defaults under `limits` are Loki's, except where the row gives a reason. The other sections configure a different design;
            their rows compare the timeouts and query queues with Loki's.
            Entries beyond the default size, label and time limits are [repaired](limits.md#repairs). Setting such a limit, even to its
            default, rejects them as Loki does.
            A rejected push gets Loki's error text, which often names no setting: look up a [400](limits.md#why-a-push-got-400) or a
            [429](limits.md#why-a-request-got-429) to find the one to change.
            With less than about 3 GiB of memory, default sizes are [scaled down](operating.md#memory).


            """
        var section: String?
        for (index, setting) in SettingsTable.all.enumerated() {
            if index == 0 || section != setting.section {
                section = setting.section
                text += section.map { "\n## \($0)\n\n" } ?? "## General\n\n"
                text += "| key | default | type | environment variable | description |\n|---|---|---|---|---|\n"
            }
            let value = setting.text(in: defaults)
            let shown = value.isEmpty ? "" : "`\(value.split(separator: ",").joined(separator: ", "))`"
            let meaning = String(setting.meaning.flatMap { $0 == "|" ? ["\\", $0] : [$0] })
            text += "| `\(setting.key)` | \(shown) | \(setting.kind.type) | `\(setting.environmentVariable)` | \(meaning) |\n"
        }
        return text
    }

    private static func sections(of settings: [Setting<Config>] = SettingsTable.all, _ line: (Setting<Config>) -> String) -> String {
        var text = ""
        var section: String?
        for setting in settings {
            if section != setting.section {
                section = setting.section
                text += "\n\(setting.section ?? ""):\n"
            }
            text += line(setting)
        }
        return text
    }
}

extension Setting<Config> {
    /// `wal` of `wal.sync`; nil at the top.
    var section: String? { key.contains(".") ? key.split(separator: ".").first.map(String.init) : nil }

    fileprivate var yamlIndent: String { section == nil ? "" : "  " }
    var yamlName: String { key.split(separator: ".").last.map(String.init) ?? key }

    /// Whether it is a push limit that would begin to reject entries if its value were written into a file.
    func isUnset(in config: Config) -> Bool { PushLimits.Limit(rawValue: yamlName).map(config.limits.push.repairs) ?? false }

    private static func quoted(_ text: String) -> String { "\"" + text.flatMap { $0 == "\"" || $0 == "\\" ? ["\\", $0] : [$0] } + "\"" }

    public func yaml(in config: Config) -> String {
        let items = kind.items(config).map { kind.isQuoted ? Self.quoted($0) : $0 }.joined(separator: ", ")
        return kind.isList ? "[\(items)]" : items
    }
}
