import APIClient
import LogModel
import LogqLines
import LokiAPI

/// Signs in with a password, or chooses one through a setup link or an invitation.
struct PasswordLogin {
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

    static func login(in response: JSONValue) throws(CommandFailure) -> Login {
        guard let login = Login(response: response, now: WallClock.system.now()) else {
            throw CommandFailure(sentence: "the server has returned no session")
        }
        return login
    }

    func signIn() throws(CommandFailure) -> Login {
        let name = try userName()
        let password = settings["password"]?.text ?? PasswordPrompt.read("Password")
        return try answered { () throws(LokiClientError) in
            try api.redeem(["username": name, "password": password])
        }
    }

    func redeem(link secret: String) throws(CommandFailure) -> Login {
        let client = api.client
        client.authorization = { [settings] in
            ServerHeaders.renamed(Authorization.bearer(secret), settings)
        }
        let link = try answered { () throws(LokiClientError) in
            try client.json(client.get("/sigyn/api/v1/setup"))
        }
        for warning in link["warnings"]?.array ?? [] { StandardError.print(warning.string ?? "") }
        let name = if let invited = link["user"]?.string { invited } else { try userName() }
        let password = settings["password"]?.text ?? PasswordPrompt.readNew()
        let request = JSONValue.members([("user", .text(name)), ("password", .text(password))])
        let response = try answered { () throws(LokiClientError) in
            try client.changeAccount("setup", .post(request))
        }
        let known = link["warnings"]?.array ?? []
        for warning in response["warnings"]?.array ?? [] where !known.contains(warning) {
            StandardError.print(warning.string ?? "")
        }
        return try Self.login(in: response)
    }

    private func userName() throws(CommandFailure) -> String {
        if let name = settings["username"] { return name.text }
        guard PasswordPrompt.isTerminal else {
            throw CommandFailure(sentence: "cannot sign in with a password: pass --username")
        }
        return PasswordPrompt.read("User", echoes: true)
    }
}
