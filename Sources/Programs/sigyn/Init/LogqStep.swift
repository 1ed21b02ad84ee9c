import Glibc

/// Gives the person who runs the setup a logq profile with an administrator's token.
struct LogqStep {
    private let setup: Setup
    private let person: SystemUser
    private let profiles: HostFile

    init(setup: Setup) {
        self.setup = setup
        let installation = setup.installation
        let name = geteuid() == 0 ? Installation.variable("SUDO_USER") : nil
        if let caller = name.flatMap(SystemUser.init(named:)), caller.id != 0,
            installation.file(caller.home).exists
        {
            person = caller
            profiles = installation.file(caller.home + "/.config/logq/config")
            return
        }
        person = .current
        let home = Installation.variable("HOME") ?? person.home
        let directory = Installation.variable("XDG_CONFIG_HOME") ?? home + "/.config"
        profiles = HostFile(Installation.variable("LOGQ_CONFIG") ?? directory + "/logq/config")
    }

    /// Returns the token.
    ///
    /// - Parameter urls: the server's local URL before and after the setup.
    func run(_ accounts: Accounts, urls: (old: String, new: String)) throws -> String {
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
            let file = tokenFile(name)
            let stored = file.exists ? try file.read() : nil
            let token = try accounts.token("logq-" + person.name, role: "admin", keeping: stored)
            try file.write(token + "\n", mode: 0o600)

            text.replace(profile(name, url: urls.old), with: profile(name, url: urls.new))
            if !text.contains("[\(name)]") { text += "\n" + profile(name, url: urls.new) }
            let usual = text.firstMatch(of: /(?im)^\s*default\s*=\s*(.*\S)/).map { String($0.1) }
            if usual == nil { text = "default = \(name)\n" + text }
            try profiles.write(text, mode: 0o600)
            let flag = usual == nil || usual == name ? "" : " with --profile \(name)"
            setup.console.report(
                "logq", "works for \(person.name)\(flag), through \(profiles.path)")
            return token
        }
    }

    private func tokenFile(_ profile: String) -> HostFile { profiles.sibling(profile + ".token") }

    private func profile(_ name: String, url: String) -> String {
        "[\(name)]\naddr = \(url)\nbearer-token-file = \(tokenFile(name).path)\n"
    }
}
