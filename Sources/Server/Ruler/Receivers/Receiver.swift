import HTTPTransport
import LogModel
import Rules
import ServerSupport

/// Where alerts or recorded series are sent.
public struct Receiver: Sendable {
    enum Kind: Equatable, Sendable {
        case alertmanager
        case chat(ChatForm)
        case sns(topic: String)
        case pagerDuty(routingKey: SecretSource)
        case mail(MailMessage, requiresTLS: Bool)
        case webhook(WebhookTemplate)
        case remoteWrite
        case heartbeat(interval: Int64, usesGET: Bool)
    }

    enum ChatForm: String, CaseIterable, Sendable {
        case slack, discord, mattermost, teams, json
    }

    enum Authorization: Equatable, Sendable {
        case basic(user: String, password: SecretSource)
        case bearer(SecretSource)
        case signatureV4(service: String, region: String, profile: String?)
    }

    /// For the directory of its queue, and for metrics.
    public var name: String
    var kind: Kind
    var url: SecretSource
    var headers: [HTTPHeader] = []
    var authorization: Authorization?
    var tls = TLSOptions()
    var timeoutSeconds = 10.0
    /// Empty: all.
    var tenants: [String] = []
    /// Applied to the labels of what it gets.
    var relabeling: [Relabeling] = []
    var wantsResolved = true
    var route = AlertRoute()
    var groupBy: [String]?
    /// False if its name comes from its position in the file.
    public internal(set) var isNamed = true
    /// It comes from the catalog, not from the configuration.
    var isStored = false
    /// Its file has the key `tenants` without any, which is likely a mistake.
    var hasEmptyTenants = false

    public var takesAlerts: Bool { kind.takesAlerts }
    public var isHeartbeat: Bool { kind.isHeartbeat }

    /// Its kind, name and host, without secrets.
    public var publicDescription: String {
        let text = "the \(kind.isWebhook ? "webhook" : kind.title) receiver \(GoQuote.quoted(name))"
        guard case .text(let url) = url else { return text }
        return text + " at " + ReceiverURL(url.revealed).host
    }

    public func isFor(_ tenant: String) -> Bool { tenants.isEmpty || tenants.contains(tenant) }
}

/// A secret in the configuration, or the first line of a file, which is read for each request.
enum SecretSource: Equatable, Sendable {
    case text(Secret)
    case file(String)

    func read() throws(ConfigError) -> String {
        switch self {
        case .text(let secret): secret.revealed
        case .file(let path): String(decoding: try WatchedFiles.read(path).prefix { $0 != 0x0A && $0 != 0x0D }, as: UTF8.self)
        }
    }
}

extension Receiver.Kind {
    var title: String {
        switch self {
        case .alertmanager: "alertmanager"
        case .chat(let form): form.rawValue
        case .sns: "sns"
        case .pagerDuty: "pagerduty"
        case .mail: "email"
        case .webhook: "webhook"
        case .remoteWrite: "remote_write"
        case .heartbeat: "heartbeat"
        }
    }

    var isHeartbeat: Bool { if case .heartbeat = self { true } else { false } }
    var takesAlerts: Bool { self != .remoteWrite && !isHeartbeat }
    var hasIncidents: Bool { if case .pagerDuty = self { true } else { false } }
    var isMail: Bool { if case .mail = self { true } else { false } }

    /// Whether its body lists every alert, including the rule's unchanged ones.
    var isWebhook: Bool { if case .webhook = self { true } else { self == .chat(.json) } }

    /// The maximum number of changed alerts in one request.
    var alertsMax: Int {
        switch self {
        case .alertmanager: AlertmanagerBody.alertsMax
        case .webhook: WebhookTemplate.alertsMax
        case .pagerDuty: 1
        case .chat, .sns, .mail, .remoteWrite, .heartbeat: .max
        }
    }
}

extension Receiver.ChatForm {
    /// The form that a well-known webhook address needs, and otherwise Slack's.
    init(url: String) {
        let parts = url.lowercased().prefix { $0 != "?" }.split(separator: "/")
        let host = "." + (parts.dropFirst().first?.prefix { $0 != ":" } ?? "")
        if [".discord.com", ".discordapp.com"].contains(where: host.hasSuffix) && parts.last != "slack" {
            self = .discord
        } else {
            self = [".webhook.office.com", ".logic.azure.com", ".api.powerplatform.com"].contains(where: host.hasSuffix) ? .teams : .slack
        }
    }
}
