import APIClient
import ArgumentParser
import LogModel
import LogqLines
import SigynAPI

/// `logq users add ann`
struct UsersCommand: ParsableCommand, AccountKind {
    static let configuration = CommandConfiguration(
        commandName: "users", abstract: "Manage the people who sign in with a password.",
        subcommands: commands + [
            Disable.self, Enable.self, Reset.self, SignOut.self, Password.self,
        ],
        defaultSubcommand: ListAccounts<Self>.self)

    static let noun = "user"
    static let defaultRole = "editor"
    static let secret = "a link at which they choose a password"
    static let removal = "Remove a user with their sessions, personal tokens and invitations."
    static let columns = ["invited", "sessions"]
    static let details = ["created_by", "last_used", "expires", "expired", "disabled"]

    typealias Terms = ExpiryOptions

    static func printSecret(in response: AccountReport, _ server: ServerOptions) throws {
        guard let fragment = response.link, let name = response.name else {
            throw CommandFailure(sentence: "the server has returned no link")
        }
        var base = PageLink.base(try server.settings())
        if isLoopback(base) { base = response.serverUrl ?? base }
        server.warn(["send this link to \(name), who chooses a password there within 7 days"])
        if isLoopback(base) {
            server.warn(["on another machine, replace \(base) with the server's URL there"])
        }
        var out = OutputBuffer()
        out.write(line: base + "/" + fragment)
        out.flush()
    }

    private static func isLoopback(_ url: String) -> Bool {
        url.contains("//127.") || url.contains("//localhost") || url.contains("//[::1]")
    }

    struct Disable: ParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "disable",
            abstract: "End a user's access as `remove` does, but keep the password and rights.")

        @Argument(help: "Name of the user.") var name: String
        @OptionGroup var server: ServerOptions

        func run() throws { try server.changeAccount(path(name) + "/disable", .post([])) }
    }

    struct Enable: ParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "enable", abstract: "Let a disabled user sign in again.")

        @Argument(help: "Name of the user.") var name: String
        @OptionGroup var server: ServerOptions

        func run() throws { try server.changeAccount(path(name) + "/enable", .post([])) }
    }

    struct Reset: ParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "reset",
            abstract: "Revoke a user's password and sessions, and print a new link.")

        @Argument(help: "Name of the user.") var name: String
        @OptionGroup var server: ServerOptions

        func run() throws {
            let response = try server.changeAccount(path(name) + "/reset", .post([]))
            try printSecret(in: response, server)
        }
    }

    struct SignOut: ParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "sign-out", abstract: "End all sessions of a user.")

        @Argument(help: "Name of the user.") var name: String
        @OptionGroup var server: ServerOptions

        func run() throws { try server.changeAccount(path(name) + "/sessions", .remove) }
    }

    struct Password: ParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "password", abstract: "Change your password, and end your other sessions.",
            discussion: "Without a terminal, stdin has the current and the new one, a line each.")

        @OptionGroup var server: ServerOptions

        func run() throws {
            let settings = try server.settings()
            let current = settings["password"]?.text ?? PasswordPrompt.read("Current password")
            let request = JSONValue.members([
                ("current_password", .text(current)), ("password", .text(PasswordPrompt.readNew())),
            ])
            var server = server
            // With --username, it also authenticates the request.
            server.password = current
            let client = try server.client()
            let response: SignOnToken = try client.decode(
                client.post("/sigyn/api/v1/password", json: request.bytes))
            server.warn(response.warnings)
            guard ServerSettings.identities.allSatisfy({ settings[$0] == nil }),
                let file = LoginFile(address: client.address)
            else { return }
            try file.store(Login(expecting: response))
        }
    }
}
