import LogModel

/// The settings of stages, for converters and the manual, which need no stage itself.
package enum StageSettings {
    package static var detectionRows: [SettingRow] { DetectStage.settings.rows(in: DetectStage()) }

    /// Throws if the list at `key` has an invalid stage.
    package static func checkStages(_ section: Section, _ key: String) throws(ConfigError) { _ = try StageTypes.read(section, key) }

    /// Throws if an element of `relabel_configs` is invalid.
    package static func checkRelabelRule(_ section: Section) throws(ConfigError) { _ = try RelabelStage.rule(section) }
}
