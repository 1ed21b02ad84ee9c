import HTTPServer
import LogModel
import ServerConfig
import ServerSupport

/// Sets the certificate, the listen address and the URL for links.
struct NetworkStep {
    let setup: Setup

    func plan(_ draft: inout ConfigDraft) throws {
        var certificate = setup.options.certificate
        var key = setup.options.key
        if certificate == nil && !draft.config.tls.isOn {
            let question = "TLS certificate file, for access from other machines"
            certificate = try setup.console.ask(question, default: "none")
            if let certificate, key == nil {
                key = try setup.console.ask("Private key file", default: certificate)
            }
        }
        if let listen = setup.options.listen { try draft.set(["server.listen": listen]) }
        if let url = setup.options.url { try setURL(url, in: &draft) }
        if let certificate {
            try enableTLS(HostFile(certificate), key: HostFile(key ?? certificate), in: &draft)
        } else if key != nil {
            throw CommandFailure(sentence: "--key needs --certificate", isUsage: true)
        }
        try admitLocalClients(&draft)
        if ListenAddress(draft.config.server.listen)?.port == 0 {
            throw CommandFailure(sentence: "invalid server.listen: expected a port other than 0")
        }
    }

    private func setURL(_ url: String, in draft: inout ConfigDraft) throws {
        guard url.wholeMatch(of: #/https?://[^\s/*@?#]+(/[^\s?#]*)?/#) != nil else {
            throw CommandFailure(
                sentence: "invalid URL \"\(url)\": expected one such as https://logs.example:3100",
                isUsage: true)
        }
        try draft.set(["ruler.external_url": url])
    }

    private func enableTLS(_ certificate: HostFile, key: HostFile, in draft: inout ConfigDraft)
        throws
    {
        var tls = draft.config.tls
        tls.certificateFile = certificate.path
        tls.keyFile = key.path
        guard try ServerTLS.notAfter(tls) > WallClock.system.now() / .nanosecondsPerSecond else {
            throw CommandFailure(sentence: "the certificate \(certificate.path) has expired")
        }
        let port = ListenAddress(draft.config.server.listen)?.port ?? 0
        if !draft.isSet("server.listen") && !draft.config.tls.isOn {
            try draft.set(["server.listen": "0.0.0.0:\(port)"])
        }
        if draft.config.ruler.externalURL.isEmpty {
            try setURL(chooseURL(for: certificate, port: port), in: &draft)
        }
        let usable = try copyUnlessReadable([certificate, key])
        try draft.set(["tls.certificate_file": usable[0].path, "tls.key_file": usable[1].path])
    }

    private func chooseURL(for certificate: HostFile, port: Int) throws -> String {
        let names = CertificateNames.read(try certificate.read())
        // Next to a wildcard, the other name is usually the bare domain of another server.
        let hosts = names.contains { $0.hasPrefix("*") } ? [] : names
        let host = hosts.first { ListenAddress("\($0):0")?.isLoopback == false } ?? hosts.first
        let usual = host.map { "https://\($0)" + (port == 443 ? "" : ":\(port)") }
        guard let url = try setup.console.ask("URL of this server", default: usual ?? "") ?? usual
        else {
            throw CommandFailure(
                sentence: "cannot tell the server's name from \(certificate.path): pass --url",
                isUsage: true)
        }
        return url
    }

    /// Prefers the originals, because the server then follows their renewal by itself.
    private func copyUnlessReadable(_ originals: [HostFile]) throws -> [HostFile] {
        let installation = setup.installation
        let areReadable = try setup.user.acting { originals.allSatisfy(\.isReadable) }
        if areReadable && !originals.contains(where: installation.hides) { return originals }

        let copies = ["tls-certificate.pem", "tls-key.pem"].map(installation.config.sibling)
        var script = "#!/bin/sh -e\n# Gives Sigyn the renewed certificate, which it then reloads.\n"
        for (original, copy) in zip(originals, copies) {
            try copy.write(original.read(), mode: 0o640, group: setup.user.group)
            let paths = [original, copy].map { "'" + $0.path.replacing("'", with: #"'\''"#) + "'" }
            script += "[ ! -e \(paths[1]) ] || cp \(paths[0]) \(paths[1])\n"
        }
        if originals[0].isWithin(installation.file("/etc/letsencrypt").path) {
            let hook = installation.file("/etc/letsencrypt/renewal-hooks/deploy/sigyn")
            try hook.write(script, mode: 0o755)
            setup.console.report(
                "certificate", "copied for the service; \(hook.path) renews the copy")
        } else {
            setup.console.report(
                "certificate",
                "copied for the service; after a renewal, run `sigyn init --certificate FILE --key FILE`"
            )
        }
        return copies
    }

    /// Plain HTTP keeps the agent and logq independent of the certificate's names, CA and expiry.
    private func admitLocalClients(_ draft: inout ConfigDraft) throws {
        let tls = draft.config.tls
        guard tls.isOn, tls.localClients != "optional" else { return }
        guard tls.clientCAFile.isEmpty, !draft.isSet("tls.local_clients") else {
            throw CommandFailure(
                sentence: "cannot set up local clients that must use TLS or mTLS: "
                    + "set tls.local_clients to optional")
        }
        try draft.set(["tls.local_clients": "optional"])
    }
}
