import Delivery
import HTTPTransport
import LogModel

extension TargetOptions {
    /// Reads one element of `targets`.
    package init(_ section: Section, _ index: Int, stateFolder: String) throws(ConfigError) {
        self.init(name: index == 0 ? "main" : "target\(index)", url: "")
        try read(section, stateFolder: stateFolder)
    }

    /// Applies the content of `override_file`. It may name another server, which must not get this one's credential.
    package mutating func override(with section: Section, stateFolder: String) throws(ConfigError) {
        for key in ["name", "override_file"] where section.names.contains(key) { throw section.error(key, "cannot be overridden") }
        let earlier = exchange(&headers, with: []).filter { $0.name.lowercased() != "authorization" }
        credentialFile = nil
        try read(section, stateFolder: stateFolder)
        let names = headers.map { $0.name.lowercased() }
        headers += earlier.filter { !names.contains($0.name.lowercased()) }
    }

    private mutating func read(_ section: Section, stateFolder: String) throws(ConfigError) {
        try Self.settings.read(section, into: &self)
        try section.finish()
        if bufferFolder?.isEmpty != false { bufferFolder = "\(stateFolder)/buffer-\(name)" }
    }

    package static let settings: [Setting<TargetOptions>] = [
        Setting(
            "url", as: "URL", "Push URL, such as `http://host:3100`. The default path is `/loki/api/v1/push`.",
            standard: "required"
        ) {
            (section, target) throws(ConfigError) in
            target.url = Secret(url: pushURL(try section.required("url")))
            guard target.url.revealed.hasPrefix("http://") || target.url.revealed.hasPrefix("https://") else {
                throw section.error("url", "must be an http:// or https:// URL, not `\(target.url)`")
            }
        },
        Setting("name", as: "string", "Target name in log messages, metrics and its buffer directory.", standard: "main, target1, …") {
            (section, target) throws(ConfigError) in
            target.name = try section.string("name") ?? target.name
            guard ShipName.isValid(target.name) else {
                throw section.error("name", "must contain only letters, digits and `-`, not `\(target.name)`")
            }
        },
        Setting(
            "override_file", .text, \.overrideFile,
            "YAML file, relative to this one, with a `url`, a credential and other keys that replace the target's. It need not exist."),
        Setting("tenant", as: "string", "Tenant ID, sent as `X-Scope-OrgID`.") { (section, target) throws(ConfigError) in
            if let tenant = try section.string("tenant"), !tenant.isEmpty { target.headers.append(HTTPHeader("X-Scope-OrgID", tenant)) }
        },
        Setting("basic_auth", as: "`username`, `password` or `password_file`", "HTTP Basic authentication.") {
            (section, target) throws(ConfigError) in
            guard let basic = try section.section("basic_auth") else { return }
            let user = try basic.required("username")
            guard let password = try basic.secret("password") else { throw basic.error("password", "is missing (or password_file)") }
            target.headers.append(CredentialFile.header(user: user, secret: password.text))
            target.credentialFile = password.path.map { CredentialFile(path: $0, user: user) }
            try basic.finish()
        },
        Setting("bearer_token", as: "string, or `bearer_token_file`", "Token sent as `Authorization: Bearer …`.") {
            (section, target) throws(ConfigError) in
            guard let token = try section.secret("bearer_token") else { return }
            if target.headers.contains(where: { $0.name == "Authorization" }) {
                throw section.error("bearer_token", "and basic_auth are mutually exclusive")
            }
            let header = CredentialFile.header(user: nil, secret: CredentialFile.secret(in: Array(token.text.utf8)))
            guard header.isSendable else { throw section.error("bearer_token", "has characters that are invalid in a header") }
            target.headers.append(header)
            target.credentialFile = token.path.map { CredentialFile(path: $0) }
        },
        Setting("headers", as: "map of strings", "Additional HTTP headers.") { (section, target) throws(ConfigError) in
            for (name, value) in try section.pairs("headers") ?? [] {
                let header = HTTPHeader(name, value ?? "")
                guard header.isSendable else { throw section.error("headers.\(name)", "has characters that are invalid in a header") }
                target.headers.append(header)
            }
        },
        Setting("external_labels", as: "map of strings", "Labels added after all stages, for this target only. A stream's own label wins.")
        {
            (section, target) throws(ConfigError) in target.externalLabels = try section.labels("external_labels")
        },
        Setting("proxy_url", as: "URL", "An HTTP proxy.", standard: "from the environment") { (section, target) throws(ConfigError) in
            target.proxy = try section.string("proxy_url").map { Secret(url: $0) }
        },
        Setting("tls", tls, \.tls),
        Setting("timeout", .seconds, \.timeoutSeconds, "Timeout for one push request."),
        Setting("report", .flag, \.sendsReports, "Reports [failing sources](../how-to/failing-sources.md) to this target."),
        Setting("backoff", backoff, \.backoff),
        Setting("memory", .size, \.memoryBytes, "Maximum size of the batches in memory. When it is reached, sources pause (backpressure)."),
        Setting(
            "buffer", as: "`dir`, `bytes`",
            "Directory and maximum size of the [disk buffer](logship.md#disk-buffer). If it is set, AWS sources use it too, and syslog and stdin are written before they are sent.",
            standard: "1GiB in `state_dir`"
        ) {
            (section, target) throws(ConfigError) in
            guard let buffer = try section.section("buffer") else { return }
            target.hasBufferSetting = true
            target.bufferFolder = try buffer.string("dir") ?? ""
            target.bufferBytes = try buffer.value("bytes", .size) ?? target.bufferBytes
            try buffer.finish()
        },
    ]

    package static let tls: [Setting<TLSOptions>] = [
        Setting(
            "ca_file", .text, \.caFile,
            "PEM file with the CA certificates to trust instead of the system's."),
        Setting("cert_file", .text, \.certificateFile, "PEM file with the client certificate, for mTLS."),
        Setting("key_file", .text, \.keyFile, "PEM file with the client certificate's private key."),
        Setting(
            "insecure_skip_verify", .flag, \.skipsVerification,
            "Disables verification of the server's certificate. Insecure: allows man-in-the-middle attacks."),
    ]

    private static let backoff: [Setting<RetryPolicy>] = [
        Setting("min", .seconds, \.baseSeconds, "Initial delay before a retry; it doubles after each failure."),
        Setting("max", .seconds, \.capSeconds, "Maximum delay between retries."),
    ]
}

/// Names that are also those of files.
package enum ShipName {
    package static func sanitized(_ name: String) -> String {
        String(name.map { $0.isASCII && ($0.isLetter || $0.isNumber || "-_.".contains($0)) ? $0 : "-" })
    }

    static func isValid(_ name: String) -> Bool {
        !name.isEmpty && name.utf8.allSatisfy { $0 > 0x20 && $0 < 0x7F && $0 != UInt8(ascii: "/") }
    }
}
