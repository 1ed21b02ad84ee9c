import APIClient
import ArgumentParser
import LogModel
import LogqLines
import LokiAPI
import SigynAPI

/// `logq login --addr https://logs.example.org`
struct LoginCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "login", abstract: "Sign in with a password or single sign-on.",
        discussion: """
            With --username, or if the server has no single sign-on, it reads a password from the terminal or stdin. \
            The tokens are stored in $XDG_STATE_HOME/logq or ~/.local/state/logq. Later commands for the same server use and refresh them, \
            unless they are given another credential.
            """)

    enum Flow: String, ExpressibleByArgument, CaseIterable {
        case auto, device, browser
    }

    private static let browserTimeout: Int64 = 600 * .nanosecondsPerSecond

    @Option(help: "How to sign in: with a code on any device, or by a redirect to this machine. `auto` tries them in that order.")
    var flow = Flow.auto

    @Option(
        help: ArgumentHelp(
            "Redirect URL of the browser flow, as registered with the provider; port 0 selects a free one.", valueName: "url"))
    var redirectUrl = "http://localhost:3199/callback"

    @Flag(help: "Only print the URL, and do not open it with $BROWSER or xdg-open.")
    var noBrowser = false

    @Option(help: ArgumentHelp("Setup link or invitation, through which you choose a password.", valueName: "url"))
    var link: String?

    @OptionGroup var server: ServerOptions

    func run() throws {
        var settings = try server.settings()
        let link = try link.map(PasswordLogin.parts(ofLink:))
        if let link, server.addr == nil { settings["addr"] = ServerSettings.Value(text: link.url, place: "--link") }
        let api = try SignOnAPI(settings)
        guard let file = LoginFile(address: api.client.address) else {
            throw CommandFailure(sentence: "cannot store a login: set $HOME or $XDG_STATE_HOME")
        }
        let login = try signIn(api, settings, link: link?.secret)
        api.client.authorization = { ServerHeaders.renamed(Authorization.bearer(login.token.revealed), settings) }
        // A user without a role is told now, and no login is stored.
        let session: SessionReport = try api.client.decode(api.client.get("/sigyn/api/v1/session"))
        try file.store(login)
        StandardError.print("Signed in to \(api.client.address) as \(session.name ?? "an unnamed user").")
        var later = server
        later.username = nil
        let others = try later.settings()
        server.warn(ServerSettings.identities.compactMap { others[$0] }.map { "\($0.place) takes precedence over the login" })
    }

    private func signIn(_ api: SignOnAPI, _ settings: ServerSettings.Source, link: String?) throws -> Login {
        let passwords = PasswordLogin(api: api, settings: settings)
        if let link { return try passwords.redeem(link: link) }
        if try flow == .auto && (server.username != nil || api.hasOnlyPasswords()) { return try passwords.signIn() }
        return try signInByCode(api) ?? signInByRedirect(api)
    }

    /// Returns nil if the browser flow should be used.
    private func signInByCode(_ api: SignOnAPI) throws -> Login? {
        if flow == .browser { return nil }
        let device: DeviceFlow
        do { device = try DeviceFlow(api) } catch {
            // The provider has no device flow, or not for this client.
            if flow == .auto && error.kind == .refused(status: 400) { return nil }
            throw error
        }
        return try device.run(show: show)
    }

    private func signInByRedirect(_ api: SignOnAPI) throws -> Login {
        let redirect = try LoopbackRedirect(redirectUrl)
        let started: SignOnRedirect = try api.post("authorize", ["redirect_uri": redirect.url])
        show(started.url)
        guard let parameters = redirect.wait(state: started.state, timeout: Self.browserTimeout) else {
            throw CommandFailure(sentence: "cannot sign in: no browser has returned to \(redirect.url)")
        }
        guard let code = parameters["code"] else {
            let cause = [parameters["error"] ?? "no code", parameters["error_description"]].compactMap(\.self).joined(separator: ": ")
            throw CommandFailure(sentence: "the identity provider rejected the sign-in: \(cause)")
        }
        return try api.redeem(["code": code, "verifier": started.verifier, "redirect_uri": redirect.url])
    }

    private func show(_ url: String) {
        StandardError.print("To sign in, open \(url)")
        if !noBrowser { Browser.open(url) }
    }
}

/// `logq logout`
struct LogoutCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "logout", abstract: "Remove the stored login, and revoke it.",
        discussion: "The exit status is 1 if no login is stored for the server.")

    @OptionGroup var server: ServerOptions

    func run() throws {
        let api = try SignOnAPI(try server.settings())
        guard let file = LoginFile(address: api.client.address), file.exists else {
            server.warn(["no login is stored for \(api.client.address)"])
            throw NothingFound()
        }
        let login = try file.withLock { () throws(LokiClientError) in
            let login = try file.read()
            try file.remove()
            return login
        }
        if let session = login?.token.revealed, session.hasPrefix(PasswordLogin.tokenPrefix) {
            do { _ = try api.post("sign-out", ["token": session]) as SignOutReport } catch {
                throw CommandFailure(sentence: "the login is removed, but its session is not revoked: \(error.message)")
            }
        }
        guard let token = login?.refreshToken, !token.isEmpty else { return }
        var problem: String?
        do { problem = try (api.post("sign-out", ["refresh_token": token.revealed]) as SignOutReport).warnings.first } catch {
            problem = "cannot revoke the refresh token: \(error.message)"
        }
        if let problem { throw CommandFailure(sentence: "the login is removed, but \(problem)") }
    }
}
