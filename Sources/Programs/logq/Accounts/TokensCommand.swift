import ArgumentParser
import LogModel
import LogqLines
import SigynAPI

/// `logq tokens add grafana --role viewer`
struct TokensCommand: ParsableCommand, AccountKind {
    static let configuration = CommandConfiguration(
        commandName: "tokens", abstract: "Manage the tokens of agents and other programs.",
        subcommands: commands + [Rotate.self, EndOverlap.self],
        defaultSubcommand: ListAccounts<Self>.self)

    static let noun = "token"
    static let defaultRole = "sender"
    static let secret = "it once"
    static let removal = "Revoke a token."
    static let columns: [String] = []
    static let details = [
        "owner", "limited_by_owner", "created_by", "last_used", "expires", "expired",
        "overlap_until",
        "overlap_last_used", "last_rejected",
    ]

    typealias Terms = TokenTermOptions

    static func printSecret(in response: AccountReport, _ server: ServerOptions) throws {
        guard let token = response.token else {
            throw CommandFailure(sentence: "the server has returned no token")
        }
        server.warn(["copy the token now: it is not shown again"])
        if let end = response.expires { server.warn(["the token expires at \(end)"]) }
        var out = OutputBuffer()
        out.write(line: token)
        out.flush()
    }

    struct Rotate: ParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "rotate", abstract: "Print a new secret for a token.")

        @Argument(help: "Name of the token.") var name: String

        @Option(
            help: ArgumentHelp(
                "Time for which the old secret still works; 0s if it has leaked.",
                valueName: "duration"))
        var overlap = "24h"

        @OptionGroup var expiry: ExpiryOptions
        @OptionGroup var server: ServerOptions

        func run() throws {
            let request = [(name: "overlap", value: JSONValue.text(overlap))] + expiry.members
            let response = try server.changeAccount(path(name) + "/rotate", .post(request))
            let note = response.overlapUntil.map {
                "the old secret works until \($0); `logq tokens end-overlap` revokes it now"
            }
            server.warn([note ?? "the old secret is revoked"])
            try printSecret(in: response, server)
        }
    }

    struct EndOverlap: ParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "end-overlap", abstract: "Revoke the old secret of a rotated token now.")

        @Argument(help: "Name of the token.") var name: String
        @OptionGroup var server: ServerOptions

        func run() throws {
            try server.changeAccount(path(name) + "/previous?report=true", .remove)
        }
    }
}
