import ArgumentParser
import LogModel
import LogqLines

/// `logq tokens add grafana --role viewer`
struct TokensCommand: ParsableCommand, AccountKind {
    static let configuration = CommandConfiguration(
        commandName: "tokens", abstract: "Manage the tokens of agents and other programs.",
        subcommands: commands, defaultSubcommand: ListAccounts<Self>.self)

    static let noun = "token"
    static let defaultRole = "sender"
    static let secret = "it once"
    static let renewal = (name: "rotate", abstract: "Revoke a token, and print its replacement.")
    static let columns: [String] = []

    static func printSecret(in response: JSONValue, _ server: ServerOptions) throws {
        guard let token = response["token"]?.string else {
            throw CommandFailure(sentence: "the server has returned no token")
        }
        server.warn(["copy the token now: it is not shown again"])
        var out = OutputBuffer()
        out.write(line: token)
        out.flush()
    }
}
