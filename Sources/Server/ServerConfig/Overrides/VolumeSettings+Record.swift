import LogCatalog

/// The record `volume_settings` (docs/format/records.md#volume-settings).
extension VolumeSettings {
    public static let recordID = "volume"

    public init(id: String, stored text: String) throws {
        self = try ChecksummedJSON.decode(Self.self, version: 1, from: Array(text.utf8))
    }

    public var stored: String {
        String(decoding: ChecksummedJSON.encode(self, version: 1), as: UTF8.self)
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
