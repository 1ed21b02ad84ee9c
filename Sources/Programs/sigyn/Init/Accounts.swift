import APIClient
import HTTPTransport
import LogModel
import ServerConfig
import ServerSupport
import SigynServer

/// Creates the administrator and tokens, with the authority of a user who can write the catalog.
struct Accounts {
    private static let passwordBytes = 8...SecretHash.passwordBytesMax
    private static let passwordRule = "8 to \(SecretHash.passwordBytesMax) bytes"

    private let setup: Setup
    private let config: Config
    private var server: LocalServer

    init(_ setup: Setup, config: Config, server: LocalServer) throws {
        self.setup = setup
        self.config = config
        self.server = server
        self.server.token = try setup.user.acting {
            try HostAccess(config).newSetupSecret().revealed
        }
    }

    /// Enables authentication. An existing administrator changes only if a password is given.
    mutating func ensureAdministrator(password given: String?) throws {
        let console = setup.console
        let users = try server.call(.get, "users")["users"]?.array ?? []
        let administrators = users.filter { $0["rights"]?.array?.contains(.text("admin")) == true }
            .compactMap { $0["name"]?.string }
        let wanted = setup.options.admin
        if given == nil, let name = administrators.first(where: { wanted == nil || $0 == wanted }) {
            return console.report("administrator", "\(name), unchanged")
        }
        let name =
            try wanted ?? console.ask("Name of the administrator", default: "admin") ?? "admin"
        let chosen = given ?? askForPassword()
        let password = chosen ?? Self.randomPassword()
        let login = try server.call(
            .post, "setup", [("user", .text(name)), ("password", .text(password))])
        server.token = login["token"]?.string
        console.report("administrator", name)
        if chosen == nil { console.report("password", password) }
    }

    /// Returns the stored token if the server accepts it, and otherwise issues a new one.
    ///
    /// - Parameter name: gets the machine's name appended, as nodes share their tokens.
    func token(_ name: String, role: String, keeping stored: String?) throws -> String {
        if let token = stored?.split(whereSeparator: \.isNewline).first.map(String.init),
            try server.accepts(token)
        {
            return token
        }
        let name = String("\(name)@\(LocalAddress.machineName)".prefix(64))
        let route = "tokens/" + PercentEncoding.encode(name)
        let tokens = try server.call(.get, "tokens")["tokens"]?.array ?? []
        var grant = [("role", JSONValue.text(role))]
        if config.authEnabled { grant.append(("tenants", .array([.text("*")]))) }
        let exists = tokens.contains { $0["name"]?.string == name }
        let entry =
            try exists ? server.call(.post, route + "/rotate") : server.call(.post, route, grant)
        guard let token = entry["token"]?.string else {
            throw CommandFailure(sentence: "the server has returned no token for \(name)")
        }
        return token
    }

    /// Revokes the secret or session with which the accounts were changed.
    func signOut() throws {
        let form = "token=" + PercentEncoding.encode(server.token ?? "")
        _ = try server.send(.post, "/sigyn/api/v1/sign-on/sign-out", body: form)
    }

    /// Returns nil if one should be generated.
    private func askForPassword() -> String? {
        while setup.console.isInteractive {
            StandardError.print("Choose a password of \(Self.passwordRule); Enter generates one.")
            let password = PasswordPrompt.readNew()
            if password.isEmpty { break }
            if Self.passwordBytes.contains(password.utf8.count) { return password }
        }
        return nil
    }

    static func readPassword(from path: String) throws -> String {
        let text = path == "-" ? PasswordPrompt.readNew() : try TextFile.read(path)
        let password = String(text.prefix { !$0.isNewline })
        guard passwordBytes.contains(password.utf8.count) else {
            throw CommandFailure(sentence: "invalid password: expected \(passwordRule)")
        }
        return password
    }

    /// Has 100 bits, and no characters that look alike.
    private static func randomPassword() -> String {
        String((0..<20).compactMap { _ in "abcdefghijkmnpqrstuvwxyz23456789".randomElement() })
    }
}
