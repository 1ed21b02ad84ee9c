import LogCatalog
import LogModel

/// The record `volume_settings` (docs/format/records.md#volume-settings).
extension VolumeSettings {
    public static let recordID = "volume"

    public init(id: String, stored text: String) throws(FormatError) {
        self.init()
        let bytes = Array(text.utf8)
        guard ChecksummedJSON.isIntact(bytes) else {
            throw FormatError(.invalid("checksum mismatch"), at: 0)
        }
        let json = try JSONValue(parsing: bytes)
        guard json["v"]?.integer == 1, let stored = json["rules"]?.array else {
            throw FormatError(.invalid("unknown version"), at: 0)
        }
        retentionPeriod = json["retention"]?.integer
        for rule in stored {
            guard let settings = rule["settings"]?.object, let author = rule["author"]?.string,
                let updated = rule["updated"]?.integer
            else { throw FormatError(.invalid("a member is missing"), at: 0) }
            let values = settings.map { ($0.name, $0.value.array?.compactMap(\.string) ?? []) }
            rules.append(
                Rule(settings: Dictionary(values) { $1 }, author: author, updated: updated))
            rules[rules.count - 1].isEnabled = rule["enabled"] == .boolean(true)
        }
    }

    public var stored: String {
        let listed = rules.map { rule in
            let settings = rule.settings.sorted { $0.key < $1.key }.map {
                (name: $0.key, value: JSONValue.array($0.value.map { .text($0) }))
            }
            return JSONValue.members([
                ("settings", .members(settings)), ("enabled", .boolean(rule.isEnabled)),
                ("author", .text(rule.author)), ("updated", .number("\(rule.updated)")),
            ])
        }
        let json = JSONValue.members([
            ("v", .number("1")), ("retention", retentionPeriod.map { .number("\($0)") } ?? .null),
            ("rules", .array(listed)),
        ])
        return String(decoding: ChecksummedJSON.encode(json), as: UTF8.self)
    }

    /// Returns those of all tenants. A record that cannot be read may have raised the period, so
    /// its tenant keeps all lines until the settings are saved again.
    public static func all(in records: RuleState) -> [String: VolumeSettings] {
        var all: [String: VolumeSettings] = [:]
        for (key, text) in records.bodies(of: .volumeSettings) {
            do { all[key.tenant] = try VolumeSettings(id: key.id, stored: text) } catch {
                all[key.tenant] = .keepingAll
            }
        }
        return all
    }

    public static var keepingAll: VolumeSettings {
        var settings = VolumeSettings()
        settings.retentionPeriod = 0
        return settings
    }
}
