import HTTPTransport
import LogModel
import LogQL
import Rules
import Yams

/// The file of `ruler.receivers_file`:
///
///     alertmanagers:
///       - {url: https://alerts.example, basic_auth: {username: u, password_file: /run/secrets/p}, tls: {ca_file: ca.pem}}
///     remote_write:
///       - {name: long-term, url: https://metrics.example/api/v1/write, bearer_token_file: /run/secrets/t, tenants: [team-a]}
///     chats:
///       - {url_file: /run/secrets/chat, form: slack}
///     alert_relabel_configs: [{regex: pod, action: labeldrop}]
///
/// What is wrong is said with its place and never with its value: it may be a secret.
struct ReceiversFile {
    let name: String

    func read(_ yaml: String) throws(ConfigError) -> Receivers {
        var receivers = Receivers()
        for (key, node) in try ConfigFile.mapping(yaml, name, example: "alertmanagers: []") ?? Node.Mapping([]) {
            switch key.string {
            case "alertmanagers":
                for (index, node) in try list(node).enumerated() {
                    receivers.alertmanagers.append(try receiver(node, "alertmanager-\(index + 1)") { _, _ throws(ConfigError) in false })
                }
            case "remote_write":
                for (index, node) in try list(node).enumerated() {
                    var rules: [Relabeling] = []
                    var receiver = try receiver(node, "write-\(index + 1)") { key, node throws(ConfigError) in
                        guard key == "write_relabel_configs" else { return false }
                        rules = try relabeling(node)
                        return true
                    }
                    receiver.relabeling = rules
                    receivers.writers.append(receiver)
                }
            case "chats":
                for (index, node) in try list(node).enumerated() {
                    var chat = ChatReceiver(receiver: Receiver(name: "", url: Secret("")))
                    chat.receiver = try receiver(node, "chat-\(index + 1)") { key, node throws(ConfigError) in
                        switch key {
                        case "form":
                            guard let form = ChatReceiver.Form(rawValue: try text(node)) else { throw error(node, "form is slack or json") }
                            chat.form = form
                        case "send_resolved": chat.tellsResolved = try flag(node)
                        default: return false
                        }
                        return true
                    }
                    receivers.chats.append(chat)
                }
            case "alert_relabel_configs": receivers.alertRelabeling = try relabeling(node)
            default:
                throw error(key, "unknown key; the file holds alertmanagers, remote_write, chats and alert_relabel_configs")
            }
        }
        return receivers
    }

    private func receiver(
        _ node: Node, _ standardName: String, _ more: (String, Node) throws(ConfigError) -> Bool
    ) throws(ConfigError) -> Receiver {
        var receiver = Receiver(name: standardName, url: Secret(""))
        for (key, value) in try mapping(node, "a receiver has keys, such as url") {
            switch key.string ?? "" {
            case "name":
                receiver.name = try text(value)
                let isFolder = !receiver.name.isEmpty && receiver.name.utf8.allSatisfy { $0 > 0x20 && $0 < 0x7F && $0 != UInt8(ascii: "/") }
                guard isFolder, !receiver.name.hasPrefix(".") else { throw error(value, "name also names a folder: letters, digits and -") }
            case "url": receiver.url = Secret(url: try text(value), isWebhook: true)
            case "url_file": receiver.url = Secret(url: try secret(value), isWebhook: true)
            case "tenants": for item in try list(value) { receiver.tenants.append(try text(item)) }
            case "timeout":
                guard let duration = DurationText.parse(try text(value)), duration > 0 else {
                    throw error(value, "timeout wants a duration such as 10s")
                }
                receiver.timeoutSeconds = Double(duration) / 1e9
            case "basic_auth": receiver.headers.append(try basic(value))
            case "bearer_token": receiver.headers.append(HTTPHeader("Authorization", "Bearer " + (try text(value))))
            case "bearer_token_file": receiver.headers.append(HTTPHeader("Authorization", "Bearer " + (try secret(value))))
            case "headers":
                for (name, value) in try mapping(value, "headers are names with texts") {
                    receiver.headers.append(HTTPHeader(try text(name), try text(value)))
                }
            case "tls": receiver.tls = try tls(value)
            default:
                guard try more(key.string ?? "", value) else { throw error(key, "unknown key `\(key.string ?? "")`") }
            }
        }
        if receiver.url.isEmpty { throw error(node, "a receiver needs url or url_file") }
        if let wrong = receiver.headers.first(where: { !$0.isSendable }) {
            throw error(node, "the header `\(wrong.name)` holds bytes that cannot be sent")
        }
        return receiver
    }

    private func basic(_ node: Node) throws(ConfigError) -> HTTPHeader {
        var (user, password) = ("", "")
        for (key, value) in try mapping(node, "basic_auth has username, and password or password_file") {
            switch key.string {
            case "username": user = try text(value)
            case "password": password = try text(value)
            case "password_file": password = try secret(value)
            default: throw error(key, "basic_auth has username, and password or password_file")
            }
        }
        return Receiver.basic(user, password)
    }

    private func tls(_ node: Node) throws(ConfigError) -> TLSOptions {
        var options = TLSOptions()
        for (key, value) in try mapping(node, "tls has ca_file, cert_file, key_file, insecure_skip_verify") {
            switch key.string {
            case "ca_file": options.caFile = try text(value)
            case "cert_file": options.certificateFile = try text(value)
            case "key_file": options.keyFile = try text(value)
            case "insecure_skip_verify": options.skipsVerification = try flag(value)
            default: throw error(key, "tls has ca_file, cert_file, key_file, insecure_skip_verify")
            }
        }
        return options
    }

    /// `{source_labels: [a], regex: b, action: drop}`, as Prometheus has it.
    private func relabeling(_ node: Node) throws(ConfigError) -> [Relabeling] {
        var rules: [Relabeling] = []
        for item in try list(node) {
            var rule = Relabeling()
            for (key, value) in try mapping(item, "a rule of relabeling has keys, such as action") {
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
                        throw error(value, "action is one of " + Relabeling.Action.allCases.map(\.rawValue).joined(separator: ", "))
                    }
                    rule.action = action
                default: throw error(key, "unknown key `\(key.string ?? "")` of a rule of relabeling")
                }
            }
            if rule.action == .hashmod, rule.modulus < 1 { throw error(item, "invalid modulus for hashmod: expected a positive integer") }
            rules.append(rule)
        }
        return rules
    }

    /// The first line of a file.
    private func secret(_ node: Node) throws(ConfigError) -> String {
        String(decoding: try WatchedFiles.read(try text(node)).prefix { $0 != 0x0A && $0 != 0x0D }, as: UTF8.self)
    }

    private func flag(_ node: Node) throws(ConfigError) -> Bool {
        guard let flag = SettingWords.flag(try text(node)) else { throw error(node, "this is true or false") }
        return flag
    }

    private func text(_ node: Node) throws(ConfigError) -> String {
        guard case .scalar(let scalar) = node else { throw error(node, "this wants a text") }
        return scalar.string
    }

    private func list(_ node: Node) throws(ConfigError) -> [Node] {
        if ConfigFile.isEmpty(node) { return [] }
        guard case .sequence(let sequence) = node else { throw error(node, "this wants a list") }
        return Array(sequence)
    }

    private func mapping(_ node: Node, _ otherwise: String) throws(ConfigError) -> Node.Mapping {
        guard case .mapping(let mapping) = node else { throw error(node, otherwise) }
        return mapping
    }

    private func error(_ node: Node, _ problem: String) -> ConfigError { ConfigError(ConfigFile.place(node, in: name), problem) }
}
