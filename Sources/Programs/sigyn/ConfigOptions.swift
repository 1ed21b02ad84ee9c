import ArgumentParser
import ServerConfig
import ServerSupport

/// The flags that `serve` and `check` share.
struct ConfigOptions: ParsableArguments {
    @OptionGroup var store: StoreOptions

    @Option(help: ArgumentHelp("Listen address (server.listen) [127.0.0.1:3100].", valueName: "host:port"))
    var listen: String?

    func load() throws -> LoadedConfig { try store.load(listen: listen) }
}
