import HTTPTransport
import LogModel
import LokiAPI
import Rules

/// Removes a receiver's secrets from error texts. Many services quote the request that they reject.
///
/// Each word of a secret is masked too, because a quotation may escape the characters between them:
/// for the URL `https://host/hooks/T0KEN`, `no route \/hooks\/T0KEN` is `no route \/hooks\/********`.
struct SecretMask {
    private static let lengthMin = 4
    /// Words of URLs and bodies that errors need in order to make sense.
    private static let commonWords: Set<Substring> = [
        "alert", "alerts", "body", "content", "description", "hook", "hooks", "json", "labels",
        "message", "push", "remote", "services", "status", "text", "title", "token", "webhook",
        "webhooks", "write",
    ]

    private var secrets: Set<String> = []

    init() {}

    /// Blocks on the disk, if a secret is in a file.
    init(_ receiver: Receiver) throws(ConfigError) {
        let url = ReceiverURL(try receiver.url.read())
        for part in [url.credentials ?? "", url.resource] {
            add(part)
            add(ReceiverURL.unescaped(part[...]))
        }
        switch receiver.authorization ?? url.login {
        case .basic(let user, let source):
            let password = try source.read()
            let header = LokiAPI.Authorization.basic(username: user, password: password)
            add(password.isEmpty ? user : password)
            add(String(header.split(separator: " ").last ?? ""))
        case .bearer(let token): add(try token.read())
        case .signatureV4, nil: break
        }
        for header in receiver.headers { add(header.value) }
        if case .pagerDuty(let key) = receiver.kind { add(try key.read()) }
        if case .webhook(let template) = receiver.kind { add(template: template.text) }
    }

    /// Adds the text between a template's actions, and the strings in them.
    mutating func add(template: String) {
        let parts = template.split(separator: "{{", omittingEmptySubsequences: false)
        addWords(of: parts[0])
        for part in parts.dropFirst() {
            let end = part.firstRange(of: "}}")?.lowerBound ?? part.startIndex
            let quote = part[..<end].firstIndex { $0 == "\"" || $0 == "`" }
            addWords(of: part[(quote ?? end)...])
        }
    }

    func apply(to text: String) -> String {
        let longestFirst = secrets.sorted { ($0.count, $0) > ($1.count, $1) }
        return longestFirst.reduce(text) { $0.replacing($1, with: Secret.mask) }
    }

    private mutating func add(_ secret: String) {
        if secret.count >= Self.lengthMin { secrets.insert(secret) }
        addWords(of: secret[...])
    }

    private mutating func addWords(of secret: Substring) {
        let words = secret.split { !$0.isASCII || !$0.isLetter && !$0.isNumber }
        for word in words where word.count >= Self.lengthMin && !Self.commonWords.contains(word) {
            secrets.insert(String(word))
        }
    }
}

extension Receiver {
    /// Returns a text from the service, libcurl or the template without this receiver's secrets.
    func masking(_ text: String) -> String {
        do throws(ConfigError) { return try SecretMask(self).apply(to: text) } catch {
            return error.description
        }
    }
}
