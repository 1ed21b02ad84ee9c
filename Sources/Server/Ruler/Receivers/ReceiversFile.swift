import AWS
import HTTPTransport
import LogModel
import Rules
import ServerConfig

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
struct ReceiversFile {
    enum Section: String, CaseIterable {
        case alertmanagers, chats, sns, pagerduty, email, webhooks, heartbeats
        case remoteWrite = "remote_write"

        /// Default names are this and a number.
        var prefix: String {
            [
                .alertmanagers: "alertmanager", .chats: "chat", .webhooks: "webhook",
                .remoteWrite: "write", .heartbeats: "heartbeat",
            ][self]
                ?? rawValue
        }

        /// The valid keys of a receiver.
        var keys: [String] {
            let common = ["name", "url", "url_file", "timeout", "basic_auth", "tls"]
            let http = common + ["bearer_token", "bearer_token_file", "sigv4", "headers"]
            let routed = ["tenants", "matchers", "default"]
            let direct = routed + ["group_by", "send_resolved"]
            switch self {
            case .alertmanagers: return http + routed
            case .chats: return http + direct + ["form"]
            case .sns: return http + direct + ["topic_arn"]
            case .pagerduty: return http + direct + ["routing_key", "routing_key_file"]
            case .email: return common + direct + ["from", "to", "require_tls"]
            case .webhooks: return http + direct + ["body", "content_type"]
            case .heartbeats: return http + ["interval", "method"]
            case .remoteWrite: return http + ["tenants", "write_relabel_configs"]
            }
        }
    }

    let name: String
    /// Whether keys such as `url_file` are valid.
    var allowsFiles = true

    func read(_ yaml: String) throws(ConfigError) -> (
        receivers: [Receiver], alertRelabeling: [Relabeling]
    ) {
        var (receivers, alertRelabeling) = ([Receiver](), [Relabeling]())
        let root = try ConfigNode(
            parsing: yaml, file: name, example: "alertmanagers: []", hasSecrets: true)
        let keys = Section.allCases.map(\.rawValue) + ["alert_relabel_configs"]
        for (key, node) in try root.allowKeys(keys) {
            guard let section = Section(rawValue: key) else {
                alertRelabeling = try node.list().map(relabeling)
                continue
            }
            for (index, node) in try node.list().enumerated() {
                receivers += try receiver(node, "\(section.prefix)-\(index + 1)", section)
                    .perRecipient
            }
        }
        return (receivers, alertRelabeling)
    }

    /// Returns a receiver with its kind and the defaults of its section.
    private func initial(_ node: ConfigNode, _ standardName: String, _ section: Section)
        throws(ConfigError) -> Receiver
    {
        var receiver = Receiver(name: standardName, kind: .alertmanager, url: .text(Secret("")))
        switch section {
        case .alertmanagers: break
        case .remoteWrite: receiver.kind = .remoteWrite
        case .heartbeats: receiver.kind = try heartbeat(node)
        case .chats: receiver.kind = .chat(.slack)
        case .webhooks: receiver.kind = try webhook(node)
        case .pagerduty:
            receiver.kind = try pagerDuty(node)
            receiver.url = .text(Secret(url: PagerDutyEvent.url))
        case .email:
            receiver.kind = try mail(node)
            receiver.timeoutSeconds = 30
        case .sns:
            guard
                let topic = node["topic_arn"]?.string.flatMap({
                    Receiver(name: standardName, topic: $0)
                })
            else {
                throw (node["topic_arn"] ?? node).error(
                    "invalid topic_arn: expected \(Receiver.topicExample)")
            }
            receiver = topic
        }
        receiver.isNamed = node["name"] != nil
        return receiver
    }

    func receiver(_ node: ConfigNode, _ standardName: String, _ section: Section)
        throws(ConfigError) -> Receiver
    {
        let keys = section.keys.filter { allowsFiles || !$0.hasSuffix("_file") }
        let fields = try node.allowKeys(keys)
        var receiver = try initial(node, standardName, section)
        let (isChat, isTopic, isMail) = (section == .chats, section == .sns, section == .email)
        if ["basic_auth", "bearer_token", "bearer_token_file"].count(where: { node[$0] != nil }) > 0
            && (isTopic || node["sigv4"] != nil)
        {
            throw node.error(
                "a receiver that is signed for AWS cannot have basic_auth or a bearer token")
        }
        // If two keys set the same property, such as url and url_file, the later one applies.
        for (key, value) in fields {
            switch key {
            case "name":
                receiver.name = try value.text()
                let isFolder =
                    !receiver.name.isEmpty
                    && receiver.name.utf8.allSatisfy {
                        $0 > 0x20 && $0 < 0x7F && $0 != UInt8(ascii: "/")
                    }
                guard isFolder, !receiver.name.hasPrefix(".") else {
                    throw value.error("invalid name: expected letters, digits and -")
                }
            case "url": receiver.url = .text(Secret(url: try value.text(), isWebhook: true))
            case "url_file": receiver.url = try secretFile(value)
            case "tenants":
                receiver.tenants = try value.list().texts()
                receiver.hasEmptyTenants = receiver.tenants.isEmpty
            case "timeout":
                let duration = try value.duration(atLeast: 1, expected: "a duration such as 10s")
                receiver.timeoutSeconds = Double(duration) / 1e9
            case "basic_auth": receiver.authorization = try basic(value)
            case "bearer_token": receiver.authorization = .bearer(.text(Secret(try value.text())))
            case "bearer_token_file": receiver.authorization = .bearer(try secretFile(value))
            case "sigv4": receiver.authorization = try signature(value, receiver.authorization)
            case "headers":
                for (name, value) in try value.entries(expected: "names with strings") {
                    let header = HTTPHeader(try name.text(), try value.text())
                    if !header.isSendable {
                        throw name.error("the header contains invalid characters")
                    }
                    receiver.headers.append(header)
                }
            case "tls": receiver.tls = try tls(value)
            case "matchers": receiver.route.matching = try matching(value)
            case "default": receiver.route.isDefault = try value.flag()
            case "group_by": receiver.groupBy = try groupBy(value)
            case "write_relabel_configs": receiver.relabeling = try value.list().map(relabeling)
            case "send_resolved": receiver.wantsResolved = try value.flag()
            default: break
            }
        }
        let url = try receiver.url.read()
        if url.isEmpty { throw node.error("a receiver needs \(spellings(of: "url"))") }
        if isMail && (url.contains("@") || !url.hasPrefix("smtp://") && !url.hasPrefix("smtps://"))
        {
            throw node.error(
                "invalid url: expected smtp://HOST:PORT or smtps://HOST:PORT, with any login in basic_auth"
            )
        }
        if case .webhook = receiver.kind, receiver.headers["content-type"] != nil {
            throw node.error(
                "invalid header Content-Type: expected content_type, which also selects the escaping"
            )
        }
        let form = try node["form"]?.choice(of: Receiver.ChatForm.self)
        if isChat { receiver.kind = .chat(form ?? Receiver.ChatForm(url: url)) }
        if case .signatureV4(let service, "", let profile) = receiver.authorization {
            // aps-workspaces.eu-west-1.amazonaws.com
            let host = url.split(separator: "/").dropFirst().first?.split(separator: ".") ?? []
            guard
                let region = host.first == "aps-workspaces"
                    ? host.dropFirst().first.map(String.init)
                    : Region.find(.system, profile: profile)
            else {
                throw node.error("sigv4 needs a region")
            }
            receiver.authorization = .signatureV4(
                service: service, region: region, profile: profile)
        }
        return receiver
    }

    /// - Parameter known: what an SNS topic implies.
    private func signature(_ node: ConfigNode, _ known: Receiver.Authorization?) throws(ConfigError)
        -> Receiver.Authorization
    {
        var (service, region) = ("aps", "")
        if case .signatureV4(let topicService, let topicRegion, _) = known {
            (service, region) = (topicService, topicRegion)
        }
        do throws(ConfigError) {
            if !node.isNull { try node.allowKeys(["region", "profile", "service"]) }
        } catch {
            let hint = "; credentials come from the AWS default chain or the profile"
            throw ConfigError(error.place, error.problem + hint)
        }
        return .signatureV4(
            service: try node["service"]?.text() ?? service,
            region: try node["region"]?.text() ?? region,
            profile: try node["profile"]?.text())
    }

    private func basic(_ node: ConfigNode) throws(ConfigError) -> Receiver.Authorization {
        var password = SecretSource.text(Secret(""))
        for (key, value) in try node.allowKeys(["username", "password", "password_file"]) {
            if key == "password" { password = .text(Secret(try value.text())) }
            if key == "password_file" { password = try secretFile(value) }
        }
        return .basic(user: try node["username"]?.text() ?? "", password: password)
    }

    private func tls(_ node: ConfigNode) throws(ConfigError) -> TLSOptions {
        try node.allowKeys(["ca_file", "cert_file", "key_file", "insecure_skip_verify"])
        var options = TLSOptions()
        options.caFile = try node["ca_file"]?.text()
        options.certificateFile = try node["cert_file"]?.text()
        options.keyFile = try node["key_file"]?.text()
        options.skipsVerification = try node["insecure_skip_verify"]?.flag() ?? false
        return options
    }

    /// `{source_labels: [a], regex: b, action: drop}`, as Prometheus has it.
    private func relabeling(_ node: ConfigNode) throws(ConfigError) -> Relabeling {
        try node.allowKeys([
            "source_labels", "separator", "target_label", "replacement", "modulus", "regex",
            "action",
        ])
        var rule = Relabeling()
        if let value = node["source_labels"] { rule.sourceLabels = try value.list().texts() }
        if let value = node["separator"] { rule.separator = try value.text() }
        if let value = node["target_label"] { rule.targetLabel = try value.text() }
        if let value = node["replacement"] { rule.replacement = try value.text() }
        if let value = node["modulus"] { rule.modulus = Int(try value.text()) ?? 0 }
        if let value = node["regex"] {
            let pattern = try value.text()
            do throws(RegexError) { try rule.match(pattern) } catch {
                throw value.error(error.description)
            }
        }
        if let value = node["action"] {
            rule.action = try value.choice(of: Relabeling.Action.self, ignoresCase: true)
        }
        if rule.action == .hashmod, rule.modulus < 1 {
            throw node.error("invalid modulus for hashmod: expected a positive integer")
        }
        return rule
    }

    func spellings(of key: String) -> String { allowsFiles ? "\(key) or \(key)_file" : key }

    /// It has to be readable now, too.
    func secretFile(_ node: ConfigNode) throws(ConfigError) -> SecretSource {
        let source = SecretSource.file(try node.text())
        _ = try source.read()
        return source
    }
}
