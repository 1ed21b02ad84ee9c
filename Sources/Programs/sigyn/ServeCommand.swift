import ArgumentParser
import ServerConfig
import ServerSupport
import SigynServer

/// `sigyn serve`: runs until SIGTERM or SIGINT.
struct ServeCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "serve", abstract: "Run the server.",
        discussion:
            "SIGTERM or SIGINT: finishes requests, flushes, exits 0 within 10 s. A second signal ends it at once; nothing acknowledged is lost. "
            + "SIGHUP reloads the certificate, credentials, overrides, receivers, rule files, retention period and log level."
    )

    @OptionGroup var options: ConfigOptions

    @Option(
        help: ArgumentHelp("Serve the web UI from this directory, for development [the embedded files].", valueName: "dir"))
    var page: String?

    func run() async throws {
        StandardErrorLog.startQueue()
        let server = try Server(options.load(), pageFolder: page)
        try await server.run { [options] in try options.load() }
    }
}
