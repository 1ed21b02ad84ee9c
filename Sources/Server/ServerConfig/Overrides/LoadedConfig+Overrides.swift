import LogModel
import ServerSupport

extension LoadedConfig {
    /// Reads the file of overrides, if one is set, and returns a sentence for each entry that is likely a mistake.
    ///
    /// - Throws: ``ConfigError`` when it cannot be read or is wrong.
    @discardableResult
    public func checkOverrides() throws(ConfigError) -> [String] { try overrides()?.mistakes ?? [] }

    /// Returns the limits that a server would start with.
    public func startingOverrides(stored: [String: VolumeSettings] = [:]) throws(ConfigError) -> Overrides {
        (try overrides() ?? Overrides(config)).adding(stored)
    }

    private func overrides() throws(ConfigError) -> Overrides? {
        let path = config.limits.perTenantOverrideConfig
        return path.isEmpty ? nil : try OverridesFile.load(TextFile.read(path), over: config)
    }
}
