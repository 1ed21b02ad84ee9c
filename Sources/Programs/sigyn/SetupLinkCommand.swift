import ArgumentParser
import ServerConfig
import ServerSupport
import SigynServer

/// `sigyn setup-link`: the way to the first administrator, and back in for a locked-out one.
struct SetupLinkCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "setup-link",
        abstract: "Print a link that creates an administrator, or resets a user's password.",
        discussion: """
            Use the server's configuration; servers may keep running. Open the link in a browser, \
            or pass it to `logq login --link`. It works once, for 24 hours, and replaces the \
            previous link.
            """)

    @OptionGroup var options: ConfigOptions

    @Option(
        help: ArgumentHelp(
            "The server's URL [ruler.external_url, or server.listen].", valueName: "url"))
    var url: String?

    @Flag(help: "Print nothing if the server already requires credentials.")
    var ifOpen = false

    func run() throws {
        let host = HostAccess(try options.orInstalled.load().config)
        if try ifOpen && host.isClosed() { return }
        print(try host.newSetupLink(at: url ?? host.publicURL ?? host.serverURL))
    }
}
