import ArgumentParser
import Glibc
import ServerSupport

/// `sigyn init`: the flags of ``Setup``.
struct InitCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "init", abstract: "Prepare a server for production.",
        discussion: """
            Sets up the first administrator, tokens for the local agent and your logq, retention, \
            daily backups, the recommended rules and TLS, and restarts the service. On a terminal, \
            it asks for what is not set yet. It can be repeated: it keeps other settings, and never \
            shortens an existing store's retention. $SIGYN_ROOT prefixes the package's paths. \
            See docs/start/production.md.
            """)

    @Option(help: help("Configuration to change [the package's, or ./sigyn.yaml].", "file"))
    var config: String?

    @Option(help: help("Data directory, unless the configuration has one.", "dir"))
    var data: String?

    @Option(help: help("Name of the administrator [admin].", "name"))
    var admin: String?

    @Option(help: help("File with the administrator's password; - is stdin [generated].", "file"))
    var passwordFile: String?

    @Option(help: help("Retention period; 0 disables it [30d for a new store].", "duration"))
    var retention: String?

    @Option(help: help("Size limit; 0 disables it [what fits the disk, for a new store].", "size"))
    var sizeMax: String?

    @Option(
        help: help(
            "Directory or s3://bucket/prefix for backups, or none [/var/backups/sigyn, or ./backups].",
            "location"))
    var backup: String?

    @Option(help: help("PEM certificate with its intermediates; enables TLS.", "file"))
    var certificate: String?

    @Option(help: help("PEM private key [in the certificate's file].", "file"))
    var key: String?

    @Option(help: help("Listen address [with a certificate, all IPv4 addresses].", "host:port"))
    var listen: String?

    @Option(help: help("URL under which people reach the server [from the certificate].", "url"))
    var url: String?

    @Option(
        help: help("The local agent's configuration [the package's, or ./logship.yaml].", "file"))
    var agentConfig: String?

    @Flag(help: "Do not install the recommended rules.")
    var noRules = false

    @Flag(name: .shortAndLong, help: "Accept the defaults without questions.")
    var yes = false

    /// Makes this process the child of ``LocalServer``.
    @Option(help: .private)
    var temporaryServer: String?

    private static func help(_ text: String, _ valueName: String) -> ArgumentHelp {
        ArgumentHelp(text, valueName: valueName)
    }

    func run() async throws {
        let installation = Installation(config: config)
        if let temporaryServer {
            return try await LocalServer.serveTemporarily(installation, at: temporaryServer)
        }
        let console = Console(isInteractive: !yes && isatty(STDIN_FILENO) == 1)
        try Setup(self, installation, console).run()
    }
}
