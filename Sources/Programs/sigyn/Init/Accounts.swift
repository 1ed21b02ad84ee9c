import APIClient
import HTTPTransport
import LogModel
import ServerConfig
import ServerSupport
import SigynAPI
import SigynServer

/// Creates the administrator and tokens, with the authority of a user who can write the catalog.
struct Accounts {
    /// The response of `users` or `tokens`.
    private struct Listing: APIResponse {
        let users: [Entry]?
        let tokens: [Entry]?
    }

    private struct Entry: Codable {
        let name: String
        let rights: [String]
        let disabled: Bool?
        let expired: Bool?
    }

    /// The body of a new administrator or token.
    private struct Request: APIResponse {
        var user: String?
        var password: String?
        var role: String?
        var tenants: [String]?
    }

    private let setup: Setup
    private let config: Config
    /// Has the setup link, and then a session.
    private(set) var server: LocalServer
    /// Not nil if this run knows the administrator's password, and so has signed them in.
    private(set) var login: (user: String, session: Login)?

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
        let users = try (server.call(.get, "users") as Listing).users ?? []
        let administrators = users.filter {
            $0.rights.contains("admin") && $0.disabled != true && $0.expired != true
        }.map(\.name)
        let wanted = setup.options.admin
        if given == nil,
            let name = administrators.first(where: { Self.isSame($0, wanted ?? $0) })
        {
            try continueAsHost()
            return console.report("administrator", "\(name), unchanged")
        }
        let name =
            try wanted ?? console.ask("Name of the administrator", default: "admin") ?? "admin"
        let exists = administrators.contains { Self.isSame($0, name) }
        if !exists && users.contains(where: { Self.isSame($0.name, name) }) {
            throw CommandFailure(
                sentence: "the user \(name) is not an active administrator: pass another --admin")
        }
        // The password may be older than today's rules.
        if exists, let given, let response = try server.signIn(name, password: given) {
            try revokeCredential()
            try adopt(response)
            return console.report("administrator", "\(name), unchanged")
        }
        let chosen = given ?? askForPassword(of: name)
        let password = chosen ?? Self.randomPassword()
        try adopt(server.call(.post, "setup", Request(user: name, password: password)))
        console.report("administrator", name)
        if chosen == nil { console.report("password", password) }
    }

    private static func isSame(_ a: String, _ b: String) -> Bool {
        a.lowercased() == b.lowercased()
    }

    private mutating func adopt(_ response: SignOnToken) throws {
        guard let session = Login(response: response, now: WallClock.system.now()),
            let user = response.name
        else { throw CommandFailure(sentence: "the server has returned no session") }
        login = (user, session)
        server.token = session.token.revealed
    }

    /// Replaces the link, which allows only one change, with a session of the host.
    private mutating func continueAsHost() throws {
        let session = try setup.user.acting { try HostAccess(config).newHostSession() }
        // To verify the link, the server reads the catalog, which has the session now.
        _ = try server.send(.get, "/sigyn/api/v1/setup")
        try revokeCredential()
        server.token = session.revealed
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
        let tokens = try (server.call(.get, "tokens") as Listing).tokens ?? []
        let grant = Request(role: role, tenants: config.authEnabled ? ["*"] : nil)
        let exists = tokens.contains { $0.name == name }
        let report: AccountReport =
            try exists ? server.call(.post, route + "/rotate") : server.call(.post, route, grant)
        guard let token = report.token else {
            throw CommandFailure(sentence: "the server has returned no token for \(name)")
        }
        return token
    }

    /// Revokes the session of the host. An administrator's session stays, because logq has it.
    ///
    /// - Parameter reached: the server, which may have restarted at another address.
    func finish(on reached: LocalServer) throws {
        if login == nil { try reached.signOut(server.token ?? "") }
    }

    private func revokeCredential() throws { try server.signOut(server.token ?? "") }

    /// Returns nil if one should be generated.
    private func askForPassword(of user: String) -> String? {
        guard setup.console.isInteractive else { return nil }
        let length = PasswordPolicy.lengthMin
        StandardError.print(
            "Choose a password of \(length) characters or more; Enter generates one.")
        while case let password = PasswordPrompt.readNew(), !password.isEmpty {
            guard let problem = PasswordPolicy.problem(with: password, of: user) else {
                return password
            }
            StandardError.print("invalid password: \(problem)")
        }
        return nil
    }

    /// - Parameter isNew: no user can have it yet, so it is validated before anything changes.
    static func readPassword(from path: String, of user: String, isNew: Bool) throws -> String {
        let text = path == "-" ? PasswordPrompt.readNew() : try TextFile.read(path)
        let password = String(text.prefix { !$0.isNewline })
        if isNew, let problem = PasswordPolicy.problem(with: password, of: user) {
            throw CommandFailure(sentence: "invalid password: \(problem)")
        }
        return password
    }

    /// Has 100 bits, and no characters that look alike.
    private static func randomPassword() -> String {
        String((0..<20).compactMap { _ in "abcdefghijkmnpqrstuvwxyz23456789".randomElement() })
    }
}
