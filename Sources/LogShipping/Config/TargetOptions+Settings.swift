import Delivery
import HTTPTransport
import LogModel

extension TargetOptions {
    /// Reads one element of `targets`.
    init(_ section: Section, _ index: Int, stateFolder: String) throws(ConfigError) {
        self.init(name: index == 0 ? "main" : "target\(index)", url: "")
        try Self.settings.read(section, into: &self)
        try section.finish()
        if let bufferFolder, bufferFolder.isEmpty { self.bufferFolder = "\(stateFolder)/buffer-\(name)" }
    }

    static let settings: [Setting<TargetOptions>] = [
        Setting(
            "url", as: "address", "`http://host:3100`; a path is left as it is, without one it is `/loki/api/v1/push`.",
            standard: "required"
        ) {
            (section, target) throws(ConfigError) in
            target.url = Secret(url: pushURL(try section.required("url")))
            guard target.url.revealed.hasPrefix("http://") || target.url.revealed.hasPrefix("https://") else {
                throw section.error("url", "must begin with http:// or https://, not be `\(target.url)`")
            }
        },
        Setting("name", as: "word", "For messages, metrics and the folder of the buffer.", standard: "main, target1, …") {
            (section, target) throws(ConfigError) in
            target.name = try section.string("name") ?? target.name
            guard ShipName.isValid(target.name) else {
                throw section.error("name", "also names a folder: letters, digits and `-`, not `\(target.name)`")
            }
        },
        Setting("tenant", as: "text", "The header `X-Scope-OrgID`.") { (section, target) throws(ConfigError) in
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
        Setting("bearer_token", as: "text, or `bearer_token_file`", "The header `Authorization: Bearer …`.") {
            (section, target) throws(ConfigError) in
            guard let token = try section.secret("bearer_token") else { return }
            if target.headers.contains(where: { $0.name == "Authorization" }) {
                throw section.error("bearer_token", "and basic_auth exclude each other")
            }
            let header = CredentialFile.header(user: nil, secret: CredentialFile.secret(in: Array(token.text.utf8)))
            guard header.isSendable else { throw section.error("bearer_token", "has characters that are invalid in a header") }
            target.headers.append(header)
            target.credentialFile = token.path.map { CredentialFile(path: $0) }
        },
        Setting("headers", as: "names and texts", "Further headers.") { (section, target) throws(ConfigError) in
            for (name, value) in try section.pairs("headers") ?? [] {
                let header = HTTPHeader(name, value ?? "")
                guard header.isSendable else { throw section.error("headers.\(name)", "holds bytes that no header may have") }
                target.headers.append(header)
            }
        },
        Setting("external_labels", as: "names and texts", "Labels added after all stages, for this target only. A stream's own label wins.")
        {
            (section, target) throws(ConfigError) in target.externalLabels = try section.labels("external_labels")
        },
        Setting("proxy_url", as: "URL", "An HTTP proxy.", standard: "from the environment") { (section, target) throws(ConfigError) in
            target.proxy = try section.string("proxy_url").map { Secret(url: $0) }
        },
        Setting("tls", tls, \.tls),
        Setting("timeout", .seconds, \.timeoutSeconds, "Of one push."),
        Setting("backoff", backoff, \.backoff),
        Setting("memory", .size, \.memoryBytes, "Batches that wait in memory; when there are more, sources wait."),
        Setting(
            "buffer", as: "`dir`, `bytes`", "Batches wait on disk instead: what syslog and stdin need, since they cannot be read again.",
            standard: "in memory"
        ) {
            (section, target) throws(ConfigError) in
            guard let buffer = try section.section("buffer") else { return }
            target.bufferFolder = try buffer.string("dir") ?? ""
            target.bufferBytes = try buffer.bytes("bytes") ?? target.bufferBytes
            try buffer.finish()
        },
    ]

    static let tls: [Setting<TLSOptions>] = [
        Setting(
            "ca_file", .text, \.caFile,
            "PEM file with the authorities that a server's certificate may be signed by, instead of the system's."),
        Setting("cert_file", .text, \.certificateFile, "PEM file with our certificate,"),
        Setting("key_file", .text, \.keyFile, "and its key."),
        Setting("insecure_skip_verify", .flag, \.skipsVerification, "Takes any certificate."),
    ]

    private static let backoff: [Setting<RetryPolicy>] = [
        Setting("min", .seconds, \.baseSeconds, "The pause before a batch is tried again; it doubles"),
        Setting("max", .seconds, \.capSeconds, "up to this."),
    ]
}

/// Names that are also those of files.
enum ShipName {
    static func sanitized(_ name: String) -> String {
        String(name.map { $0.isASCII && ($0.isLetter || $0.isNumber || "-_.".contains($0)) ? $0 : "-" })
    }

    static func isValid(_ name: String) -> Bool {
        !name.isEmpty && name.utf8.allSatisfy { $0 > 0x20 && $0 < 0x7F && $0 != UInt8(ascii: "/") }
    }
}
