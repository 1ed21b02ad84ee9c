import APIClient
import Glibc
import LogModel
import ServerSupport

/// Gives the person who runs the setup a logq profile, and signs them in as the administrator.
struct LogqStep {
    private let setup: Setup
    private let person: SystemUser
    private let profiles: HostFile
    /// The person's `$XDG_STATE_HOME`.
    private let state: String

    init(setup: Setup) {
        self.setup = setup
        let installation = setup.installation
        let name = geteuid() == 0 ? Installation.variable("SUDO_USER") : nil
        if let caller = name.flatMap(SystemUser.init(named:)), caller.id != 0,
            installation.file(caller.home).exists
        {
            person = caller
            profiles = installation.file(caller.home + "/.config/logq/config")
            state = installation.file(caller.home + "/.local/state").path
            return
        }
        person = .current
        let home = Installation.variable("HOME") ?? person.home
        let directory = Installation.variable("XDG_CONFIG_HOME") ?? home + "/.config"
        profiles = HostFile(Installation.variable("LOGQ_CONFIG") ?? directory + "/logq/config")
        state = Installation.variable("XDG_STATE_HOME") ?? home + "/.local/state"
    }

    /// - Parameter urls: the server's local URL before and after the setup.
    func run(_ accounts: Accounts, urls: (old: String, new: String)) throws {
        try person.acting {
            var text = profiles.exists ? try profiles.read() : ""
            // The person's own profiles, and those of other servers, stay as they are.
            var name = "local"
            var number = 1
            while text.contains("[\(name)]"),
                ![urls.old, urls.new].contains(where: { text.contains(profile(name, url: $0)) })
            {
                number += 1
                name = "local\(number)"
            }
            text.replace(profile(name, url: urls.old), with: profile(name, url: urls.new))
            if !text.contains("[\(name)]") { text += "\n" + profile(name, url: urls.new) }
            let usual = text.firstMatch(of: /(?im)^\s*default\s*=\s*(.*\S)/).map { String($0.1) }
            if usual == nil { text = "default = \(name)\n" + text }
            let isSignedIn = try storeLogin(accounts, urls: urls)
            try profiles.write(text, mode: 0o600)

            let flag = usual == nil || usual == name ? "" : " with --profile \(name)"
            var result = "works for \(person.name)\(flag), through \(profiles.path)"
            if let user = accounts.login?.user {
                result += "; signed in as \(user) for 30 days, then `logq login` renews that"
            } else if !isSignedIn {
                result += ", after `logq login`"
            }
            setup.console.report("logq", result)
        }
    }

    /// Stores the new session, or carries a valid one over to the server's new URL.
    ///
    /// - Returns: whether the person is signed in.
    private func storeLogin(_ accounts: Accounts, urls: (old: String, new: String)) throws -> Bool {
        let files = [urls.new, urls.old].map { LoginFile(address: Secret(url: $0), state: state) }
        let stored = try files.compactMap { try $0.read { StandardError.print("warning: " + $0) } }
        let login =
            try accounts.login?.session
            ?? stored.first { try accounts.server.accepts($0.token.revealed) }
        guard let login else { return false }
        try files[0].withLock { () throws(LokiClientError) in try files[0].write(login) }
        return true
    }

    private func profile(_ name: String, url: String) -> String { "[\(name)]\naddr = \(url)\n" }
}
