import HTTPTransport
import LogModel
import LokiAPI
import Rules

/// Somebody who takes alerts or series over HTTP.
struct Receiver: Sendable {
    /// For the folder of its queue, and for metrics.
    var name: String
    var url: Secret
    var headers: [HTTPHeader] = []
    var tls = TLSOptions()
    var timeoutSeconds = 10.0
    /// Empty: every one.
    var tenants: [String] = []
    /// What it gets is changed by these first.
    var relabeling: [Relabeling] = []

    func isFor(_ tenant: String) -> Bool { tenants.isEmpty || tenants.contains(tenant) }

    /// An address with `user:pass@` in it becomes one without, and a header.
    mutating func takeCredentials() {
        let text = url.revealed
        guard let scheme = text.firstRange(of: "://") else { return }
        let rest = text[scheme.upperBound...]
        guard let at = rest.prefix(while: { $0 != "/" }).lastIndex(of: "@") else { return }
        let words = rest[..<at].split(separator: ":", maxSplits: 1, omittingEmptySubsequences: false).map { Self.unescaped($0) }
        url = Secret(url: String(text[..<scheme.upperBound] + rest[rest.index(after: at)...]), isWebhook: true)
        headers.append(Self.basic(words[0], words.count > 1 ? words[1] : ""))
    }

    static func basic(_ user: String, _ password: String) -> HTTPHeader {
        let line = Authorization.basic(username: user, password: password)
        return HTTPHeader("Authorization", String(line.dropFirst("Authorization: ".count)))
    }

    private static func unescaped(_ part: Substring) -> String { (try? URLEscape.unescaped(path: part)) ?? String(part) }
}

/// A chat, or a program that takes alerts one by one.
struct ChatReceiver: Sendable {
    enum Form: String, Sendable {
        case slack, json
    }

    var receiver: Receiver
    var form = Form.slack
    var tellsResolved = true
}

/// Everybody who hears of rules.
struct Receivers: Sendable {
    var alertmanagers: [Receiver] = []
    var alertRelabeling: [Relabeling] = []
    var chats: [ChatReceiver] = []
    var writers: [Receiver] = []

    /// - Throws: ``ConfigError`` when the file that the configuration names cannot be read or is wrong.
    init(_ config: Config.Ruler) throws(ConfigError) {
        if !config.receiversFile.isEmpty {
            self = try ReceiversFile(name: config.receiversFile).read(try TextFile.read(config.receiversFile))
        }
        for (index, url) in config.alertmanagerURL.enumerated() {
            alertmanagers.append(Receiver(name: "alertmanager\(index + 1)", url: url))
        }
        if !config.chatURL.isEmpty { chats.append(ChatReceiver(receiver: Receiver(name: "chat", url: config.chatURL))) }
        if !config.remoteWriteURL.isEmpty { writers.append(Receiver(name: "main", url: config.remoteWriteURL, timeoutSeconds: 30)) }
        for index in alertmanagers.indices { alertmanagers[index].takeCredentials() }
        for index in chats.indices { chats[index].receiver.takeCredentials() }
        for index in writers.indices { writers[index].takeCredentials() }
        let all = alertmanagers + chats.map(\.receiver) + writers
        if let wrong = all.first(where: { !$0.url.revealed.hasPrefix("http://") && !$0.url.revealed.hasPrefix("https://") }) {
            throw ConfigError("ruler", "the address of `\(wrong.name)` must begin with http:// or https://")
        }
        if let twice = all.map(\.name).first(where: { name in all.count { $0.name == name } > 1 }) {
            throw ConfigError("ruler", "two receivers are called `\(twice)`: each needs a name of its own")
        }
    }

    init() {}
}
