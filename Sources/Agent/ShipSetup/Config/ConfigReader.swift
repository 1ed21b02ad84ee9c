import Glibc
import LogModel
import LogShipping
import YAMLInput
import Yams

/// Reads the YAML file into ``ShipConfig``, by the tables of settings.
public struct ConfigReader {
    private let surroundings: ConfigSurroundings
    /// The directory of the configuration file, with a final slash; empty for the working directory.
    public var directory = ""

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
        do { root = try YAMLInput.settings(text) } catch { throw ConfigError(error.description) }
        guard let root else { throw ConfigError("the file is empty; it needs `targets` and `sources`") }
        if root.mapping?["scrape_configs"] != nil {
            throw ConfigError("this is a Promtail configuration; convert it first: logship convert FILE > logship.yaml")
        }
        let section = try Section(root, path: "", surroundings)
        if section.names.contains("unresolved"), let unresolved = try section.strings("unresolved"), !unresolved.isEmpty {
            throw ConfigError(
                "the conversion needs a decision. Fix or accept each of these, then delete the key `unresolved`:\n"
                    + unresolved.map { "  - \($0)" }.joined(separator: "\n"))
        }
        var config = ShipConfig()
        try ShipConfig.settings.read(section, into: &config)
        try section.finish()
        for index in config.targets.indices { try override(&config.targets[index], stateFolder: config.stateFolder) }
        return config
    }

    private func override(_ target: inout TargetOptions, stateFolder: String) throws(ConfigError) {
        guard let name = target.overrideFile else { return }
        let path = name.hasPrefix("/") ? name : directory + name
        guard let bytes = surroundings.file(path) else {
            if access(path, F_OK) != 0 && errno == ENOENT { return }
            throw ConfigError("cannot read \(path), the override_file of the target \(target.name)")
        }
        do {
            guard let root = try YAMLInput.settings(try ConfigError.text(of: bytes)) else { return }
            try target.override(with: try Section(root, path: "", surroundings), stateFolder: stateFolder)
        } catch { throw ConfigError("\(path): \(error)") }
    }
}

extension ConfigError {
    /// The text of a configuration file.
    static func text(of bytes: [UInt8]) throws(ConfigError) -> String {
        do throws(SavedText.Fault) { return try SavedText.decode(bytes) } catch { throw ConfigError(error.description) }
    }
}
