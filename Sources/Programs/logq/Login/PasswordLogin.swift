import APIClient
import LogqLines
import LokiAPI
import SigynAPI

/// Signs in with a password, or chooses one through a setup link or an invitation.
struct PasswordLogin {
    private struct Link: APIResponse {
        /// Nil unless the link is an invitation.
        let user: String?
        let warnings: [String]
    }

    private struct Request: APIResponse {
        let user: String
        let password: String
    }

    /// Begins the token of such a login.
    static let tokenPrefix = "sigyn_session_"

    let api: SignOnAPI
    let settings: ServerSettings.Source

    /// Splits a link into the server's URL and the secret.
    static func parts(ofLink link: String) throws(CommandFailure) -> (url: String, secret: String) {
        let parts = link.split(separator: "#setup=")
        guard parts.count == 2, !parts[1].contains(where: \.isWhitespace) else {
            throw CommandFailure(sentence: "invalid --link: expected a URL that ends in #setup=…")
        }
        return (String(parts[0]), String(parts[1]))
    }

    func signIn() throws -> Login {
        let name = try userName()
        let password = settings["password"]?.text ?? PasswordPrompt.read("Password")
        return try api.redeem(["username": name, "password": password])
    }

    func redeem(link secret: String) throws -> Login {
        let client = api.client
        client.authorization = { [settings] in
            ServerHeaders.renamed(Authorization.bearer(secret), settings)
        }
        let path = "/sigyn/api/v1/setup"
        let link: Link = try client.decode(client.get(path))
        for warning in link.warnings { StandardError.print(warning) }
        let name = try link.user ?? userName()
        let password = settings["password"]?.text ?? PasswordPrompt.readNew()
        let request = try Request(user: name, password: password).json()
        let response: SignOnToken = try client.decode(client.post(path, json: request))
        for warning in response.warnings where !link.warnings.contains(warning) {
            StandardError.print(warning)
        }
        return try Login(expecting: response)
    }

    private func userName() throws(CommandFailure) -> String {
        if let name = settings["username"] { return name.text }
        guard PasswordPrompt.isTerminal else {
            throw CommandFailure(sentence: "cannot sign in with a password: pass --username")
        }
        return PasswordPrompt.read("User", echoes: true)
    }
}
