import YAMLInput
import Yams

/// Reads the YAML file into ``ShipConfig``, by the tables of settings.
public struct ConfigReader {
    private let surroundings: ConfigSurroundings

    /// - Parameters:
    ///   - variable: of the environment.
    ///   - file: bytes of a file with a secret.
    public init(variable: @escaping (String) -> String?, file: @escaping (String) -> [UInt8]?) {
        surroundings = ConfigSurroundings(variable: variable, file: file)
    }

    /// - Throws: ``ConfigError``.
    public func read(_ bytes: [UInt8]) throws(ConfigError) -> ShipConfig { try read(try ConfigError.text(of: bytes)) }

    /// - Throws: ``ConfigError``.
    public func read(_ text: String) throws(ConfigError) -> ShipConfig {
        let root: Node?
        do { root = try YAMLInput.root(text) } catch { throw ConfigError("this is no YAML: \(error)") }
        guard let root else { throw ConfigError("the file is empty; it needs `targets` and `sources`") }
        if root.mapping?["scrape_configs"] != nil {
            throw ConfigError("this is a configuration of Promtail; make ours of it: logship convert FILE > logship.yaml")
        }
        let section = try Section(root, path: "", surroundings)
        var config = ShipConfig()
        try ShipConfig.settings.read(section, into: &config)
        try section.finish()
        return config
    }
}
