import LogModel

/// What is wrong with the YAML file, where, and what to write instead.
public struct ConfigError: Error, Equatable, CustomStringConvertible {
    public var description: String

    init(_ description: String) { self.description = Secret.redactingURLs(in: description) }

    /// The text of a configuration file.
    static func text(of bytes: [UInt8]) throws(ConfigError) -> String {
        do throws(SavedText.Fault) { return try SavedText.decode(bytes) } catch { throw ConfigError(error.description) }
    }
}
