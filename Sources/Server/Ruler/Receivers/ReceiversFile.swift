import AWS
import HTTPTransport
import LogModel
import Rules
import ServerConfig
import YAMLInput
import Yams

/// The file of `ruler.receivers_file`:
///
///     alertmanagers:
///       - {url: https://alerts.example, basic_auth: {username: u, password_file: /run/secrets/p}, tls: {ca_file: ca.pem}}
///     remote_write:
///       - {name: long-term, url: https://metrics.example/api/v1/write, bearer_token_file: /run/secrets/t, tenants: [team-a]}
///     chats:
///       - {url_file: /run/secrets/chat, form: slack}
///     sns:
///       - {topic_arn: "arn:aws:sns:eu-west-1:123456789012:alerts"}
///     pagerduty:
///       - {routing_key_file: /run/secrets/pagerduty, matchers: '{severity="page"}'}
///     email:
///       - {url: "smtp://mail.example:587", from: sigyn@example.com, to: [ops@example.com], default: true}
///     webhooks:
///       - {url: https://hooks.example, body: '{"text": "{{ .Text }}"}'}
///     heartbeats:
///       - {url: https://checks.example/ping/ID, interval: 1m}
///     alert_relabel_configs: [{regex: pod, action: labeldrop}]
///
/// What is wrong is said with its place and never with its value: it may be a secret.
struct ReceiversFile: ConfigNodeReader {
    private enum Section: String, CaseIterable {
        case alertmanagers, chats, sns, pagerduty, email, webhooks, heartbeats
        case remoteWrite = "remote_write"

        /// Default names are this and a number.
        var prefix: String {
            [.alertmanagers: "alertmanager", .chats: "chat", .webhooks: "webhook", .remoteWrite: "write", .heartbeats: "heartbeat"][self]
                ?? rawValue
        }

        /// The keys that make up a receiver's kind.
        var ownKeys: [String] {
            switch self {
            case .sns: ["topic_arn"]
            case .pagerduty: ["routing_key", "routing_key_file"]
            case .email: ["from", "to", "require_tls"]
            case .webhooks: ["body", "content_type"]
            case .heartbeats: ["interval", "method"]
            case .alertmanagers, .chats, .remoteWrite: []
            }
        }
    }

    let name: String

    func read(_ yaml: String) throws(ConfigError) -> (receivers: [Receiver], alertRelabeling: [Relabeling]) {
        var (receivers, alertRelabeling) = ([Receiver](), [Relabeling]())
        for (key, node) in try ConfigFile.mapping(yaml, name, example: "alertmanagers: []") ?? Node.Mapping([]) {
            if key.string == "alert_relabel_configs" {
                alertRelabeling = try relabeling(node)
                continue
            }
            guard let section = Section(rawValue: key.string ?? "") else {
                let valid = Section.allCases.map(\.rawValue).joined(separator: ", ")
                throw error(key, "unknown key; valid keys: \(valid) and alert_relabel_configs")
            }
            for (index, node) in try list(node).enumerated() {
                receivers += try receiver(node, "\(section.prefix)-\(index + 1)", section).perRecipient
            }
        }
        return (receivers, alertRelabeling)
    }

    /// Returns a receiver with its kind and the defaults of its section.
    private func initial(_ node: Node, _ keys: Node.Mapping, _ standardName: String, _ section: Section) throws(ConfigError) -> Receiver {
        var receiver = Receiver(name: standardName, kind: .alertmanager, url: .text(Secret("")))
        switch section {
        case .alertmanagers: break
        case .remoteWrite: receiver.kind = .remoteWrite
        case .heartbeats: receiver.kind = try heartbeat(keys)
        case .chats: receiver.kind = .chat(.slack)
        case .webhooks: receiver.kind = try webhook(keys, in: node)
        case .pagerduty:
            receiver.kind = try pagerDuty(keys, in: node)
            receiver.url = .text(Secret(url: PagerDutyEvent.url))
        case .email:
            receiver.kind = try mail(keys, in: node)
            receiver.timeoutSeconds = 30
        case .sns:
            guard let topic = keys["topic_arn"]?.string.flatMap({ Receiver(name: standardName, topic: $0) }) else {
                throw error(keys["topic_arn"] ?? node, "invalid topic_arn: expected \(Receiver.topicExample)")
            }
            receiver = topic
        }
        receiver.isNamed = keys["name"] != nil
        return receiver
    }

    private func receiver(_ node: Node, _ standardName: String, _ section: Section) throws(ConfigError) -> Receiver {
        let keys = try mapping(node, "a receiver must be a mapping with keys such as url")
        var receiver = try initial(node, keys, standardName, section)
        let (isChat, isTopic, isMail, getsAlerts) = (section == .chats, section == .sns, section == .email, receiver.kind.takesAlerts)
        if ["basic_auth", "bearer_token", "bearer_token_file"].count(where: { keys[$0] != nil }) > 0 && (isTopic || keys["sigv4"] != nil) {
            throw error(node, "a receiver that is signed for AWS cannot have basic_auth or a bearer token")
        }
        var form: Receiver.ChatForm?
        for (key, value) in keys {
            switch key.string ?? "" {
            case "name":
                receiver.name = try text(value)
                let isFolder = !receiver.name.isEmpty && receiver.name.utf8.allSatisfy { $0 > 0x20 && $0 < 0x7F && $0 != UInt8(ascii: "/") }
                guard isFolder, !receiver.name.hasPrefix(".") else { throw error(value, "invalid name: expected letters, digits and -") }
            case "url": receiver.url = .text(Secret(url: try text(value), isWebhook: true))
            case "url_file": receiver.url = try secretFile(value)
            case "tenants" where section != .heartbeats: for item in try list(value) { receiver.tenants.append(try text(item)) }
            case "timeout":
                guard let duration = DurationText.parse(try text(value)), duration > 0 else {
                    throw error(value, "invalid timeout: expected a duration such as 10s")
                }
                receiver.timeoutSeconds = Double(duration) / 1e9
            case "basic_auth": receiver.authorization = try basic(value)
            case "bearer_token" where !isMail: receiver.authorization = .bearer(.text(Secret(try text(value))))
            case "bearer_token_file" where !isMail: receiver.authorization = .bearer(try secretFile(value))
            case "sigv4" where !isMail: receiver.authorization = try signature(value, receiver.authorization)
            case "headers" where !isMail:
                for (name, value) in try mapping(value, "headers must map names to strings") {
                    receiver.headers.append(HTTPHeader(try text(name), try text(value)))
                }
            case "tls": receiver.tls = try tls(value)
            case let own where section.ownKeys.contains(own): break
            case "matchers" where getsAlerts: receiver.route.matching = try matching(value)
            case "default" where getsAlerts: receiver.route.isDefault = try flag(value)
            case "group_by" where getsAlerts && section != .alertmanagers: receiver.groupBy = try groupBy(value)
            case "write_relabel_configs" where section == .remoteWrite: receiver.relabeling = try relabeling(value)
            case "send_resolved" where getsAlerts && section != .alertmanagers: receiver.wantsResolved = try flag(value)
            case "form" where isChat:
                form = Receiver.ChatForm(rawValue: try text(value))
                if form == nil {
                    throw error(value, "invalid form: expected " + Receiver.ChatForm.allCases.map(\.rawValue).joined(separator: ", "))
                }
            default: throw error(key, "unknown key `\(key.string ?? "")`")
            }
        }
        let url = try receiver.url.read()
        if url.isEmpty { throw error(node, "a receiver needs url or url_file") }
        if isMail && (url.contains("@") || !url.hasPrefix("smtp://") && !url.hasPrefix("smtps://")) {
            throw error(node, "invalid url: expected smtp://HOST:PORT or smtps://HOST:PORT, with any login in basic_auth")
        }
        if case .webhook = receiver.kind, receiver.headers["content-type"] != nil {
            throw error(node, "invalid header Content-Type: expected content_type, which also selects the escaping")
        }
        if isChat { receiver.kind = .chat(form ?? Receiver.ChatForm(url: url)) }
        if case .signatureV4(let service, "", let profile) = receiver.authorization {
            // aps-workspaces.eu-west-1.amazonaws.com
            let host = url.split(separator: "/").dropFirst().first?.split(separator: ".") ?? []
            guard
                let region = host.first == "aps-workspaces"
                    ? host.dropFirst().first.map(String.init) : Region.find(.system, profile: profile)
            else {
                throw error(node, "sigv4 needs a region")
            }
            receiver.authorization = .signatureV4(service: service, region: region, profile: profile)
        }
        if let wrong = receiver.headers.first(where: { !$0.isSendable }) {
            throw error(node, "the header `\(wrong.name)` contains invalid characters")
        }
        return receiver
    }

    /// - Parameter known: what an SNS topic implies.
    private func signature(_ node: Node, _ known: Receiver.Authorization?) throws(ConfigError) -> Receiver.Authorization {
        var (service, region, profile) = ("aps", "", String?.none)
        if case .signatureV4(let topicService, let topicRegion, _) = known { (service, region) = (topicService, topicRegion) }
        for (key, value) in node.isNull
            ? Node.Mapping([]) : try mapping(node, "invalid sigv4: expected the keys region, profile and service")
        {
            switch key.string {
            case "region": region = try text(value)
            case "profile": profile = try text(value)
            case "service": service = try text(value)
            default:
                throw error(
                    key,
                    "invalid sigv4: expected the keys region, profile and service; credentials come from the AWS default chain or the profile"
                )
            }
        }
        return .signatureV4(service: service, region: region, profile: profile)
    }

    private func basic(_ node: Node) throws(ConfigError) -> Receiver.Authorization {
        var (user, password) = ("", SecretSource.text(Secret("")))
        for (key, value) in try mapping(node, "invalid basic_auth: expected username, and password or password_file") {
            switch key.string {
            case "username": user = try text(value)
            case "password": password = .text(Secret(try text(value)))
            case "password_file": password = try secretFile(value)
            default: throw error(key, "invalid basic_auth: expected username, and password or password_file")
            }
        }
        return .basic(user: user, password: password)
    }

    private func tls(_ node: Node) throws(ConfigError) -> TLSOptions {
        var options = TLSOptions()
        for (key, value) in try mapping(node, "invalid tls: expected the keys ca_file, cert_file, key_file, insecure_skip_verify") {
            switch key.string {
            case "ca_file": options.caFile = try text(value)
            case "cert_file": options.certificateFile = try text(value)
            case "key_file": options.keyFile = try text(value)
            case "insecure_skip_verify": options.skipsVerification = try flag(value)
            default: throw error(key, "invalid tls: expected the keys ca_file, cert_file, key_file, insecure_skip_verify")
            }
        }
        return options
    }

    /// `{source_labels: [a], regex: b, action: drop}`, as Prometheus has it.
    private func relabeling(_ node: Node) throws(ConfigError) -> [Relabeling] {
        var rules: [Relabeling] = []
        for item in try list(node) {
            var rule = Relabeling()
            for (key, value) in try mapping(item, "a relabeling rule must be a mapping with keys such as action") {
                switch key.string {
                case "source_labels": for label in try list(value) { rule.sourceLabels.append(try text(label)) }
                case "separator": rule.separator = try text(value)
                case "target_label": rule.targetLabel = try text(value)
                case "replacement": rule.replacement = try text(value)
                case "modulus": rule.modulus = Int(try text(value)) ?? 0
                case "regex":
                    let pattern = try text(value)
                    do throws(RegexError) { try rule.match(pattern) } catch { throw self.error(value, error.description) }
                case "action":
                    guard let action = Relabeling.Action(rawValue: try text(value).lowercased()) else {
                        throw error(
                            value, "invalid action: expected one of " + Relabeling.Action.allCases.map(\.rawValue).joined(separator: ", "))
                    }
                    rule.action = action
                default: throw error(key, "unknown key `\(key.string ?? "")` in a relabeling rule")
                }
            }
            if rule.action == .hashmod, rule.modulus < 1 { throw error(item, "invalid modulus for hashmod: expected a positive integer") }
            rules.append(rule)
        }
        return rules
    }

    /// It has to be readable now, too.
    func secretFile(_ node: Node) throws(ConfigError) -> SecretSource {
        let source = SecretSource.file(try text(node))
        _ = try source.read()
        return source
    }

    func flag(_ node: Node) throws(ConfigError) -> Bool {
        guard let flag = SettingText.flag(try text(node)) else { throw error(node, "expected true or false") }
        return flag
    }

    func text(_ node: Node) throws(ConfigError) -> String {
        guard case .scalar(let scalar) = node else { throw error(node, "expected a string") }
        return scalar.string
    }

    func list(_ node: Node) throws(ConfigError) -> [Node] {
        if node.isNull { return [] }
        guard case .sequence(let sequence) = node else { throw error(node, "expected a list") }
        return Array(sequence)
    }
}
