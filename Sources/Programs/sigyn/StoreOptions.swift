import ArgumentParser
import FoundationEssentials
import LogModel
import ServerConfig
import ServerSupport

/// Where the configuration comes from, and what it says of the store.
struct StoreOptions: ParsableArguments {
    @Option(help: ArgumentHelp("Configuration file; `sigyn check --template` prints one with every key.", valueName: "file"))
    var config: String?

    @Option(help: ArgumentHelp("Data directory (storage.directory) [data].", valueName: "dir"))
    var data: String?

    @Option(
        help: ArgumentHelp("Object storage for segments: s3://bucket/prefix (storage.store) [the data directory].", valueName: "location"))
    var store: String?

    /// - Parameter listen: the flag of who also serves.
    func load(listen: String? = nil) throws -> LoadedConfig {
        let file = try config.map { (text: try TextFile.read($0), name: $0) }
        var flags: [(key: String, value: String, flag: String)] = []
        if let listen { flags.append(("server.listen", listen, "--listen")) }
        if let data { flags.append(("storage.directory", data, "--data")) }
        if let store { flags.append(("storage.store", store, "--store")) }
        do throws(ConfigError) {
            return try LoadedConfig(file: file, environment: ProcessInfo.processInfo.environment, flags: flags)
        } catch {
            throw CommandFailure(sentence: error.description, isUsage: error.place.hasPrefix("--"))
        }
    }
}
