import LogModel
import LogQL
import Rules
import ServerConfig
import YAMLInput
import Yams

/// The keys of the receivers file for routes, grouping, PagerDuty, e-mail, templated webhooks and heartbeats.
extension ReceiversFile {
    /// A selector, or as in Alertmanager a list of matchers that must all hold.
    func matching(_ node: Node) throws(ConfigError) -> LabelMatching {
        let expected = "invalid matchers: expected a selector in quotes, such as '{severity=\"page\"}'"
        if case .mapping = node { throw error(node, expected) }
        var matchers: [Matcher] = []
        for item in try items(node) {
            let text = try text(item)
            let query: LogQuery
            do throws(SyntaxError) { query = try LogQuery(parsingFilter: text.hasPrefix("{") ? text : "{\(text)}") } catch {
                throw self.error(item, "\(expected): \(error)")
            }
            if !query.stages.isEmpty { throw error(item, expected) }
            matchers += query.matchers
        }
        if matchers.isEmpty { throw error(node, expected) }
        do throws(RegexError) { return try LabelMatching(matchers) } catch { throw self.error(node, "invalid matchers: \(error)") }
    }

    func groupBy(_ node: Node) throws(ConfigError) -> [String] {
        let names = try items(node).map(text)
        let areNames = names.allSatisfy { name in
            !name.isEmpty && !name.contains { $0.isWhitespace || ",=\"{}".contains($0) } && name != DirectReceiver.allLabels
        }
        guard !node.isNull, areNames || names == [DirectReceiver.allLabels] else {
            throw error(
                node, "invalid group_by: expected label names such as [alertname, service_name], [] for one group, or ['...'] for none")
        }
        return names
    }

    func heartbeat(_ keys: Node.Mapping) throws(ConfigError) -> Receiver.Kind {
        var interval: Int64 = 60 * .nanosecondsPerSecond
        if let value = keys["interval"] {
            guard let duration = DurationText.parse(try text(value)), duration >= .nanosecondsPerSecond else {
                throw error(value, "invalid interval: expected a duration of at least 1s, such as 1m")
            }
            interval = duration
        }
        guard let value = keys["method"] else { return .heartbeat(interval: interval, usesGET: false) }
        let method = try text(value).uppercased()
        guard ["GET", "POST"].contains(method) else { throw error(value, "invalid method: expected POST or GET") }
        return .heartbeat(interval: interval, usesGET: method == "GET")
    }

    func pagerDuty(_ keys: Node.Mapping, in node: Node) throws(ConfigError) -> Receiver.Kind {
        var key = SecretSource.text(Secret(""))
        if let value = keys["routing_key"] { key = .text(Secret(try text(value))) }
        if let value = keys["routing_key_file"] { key = try secretFile(value) }
        if try key.read().isEmpty { throw error(node, "a PagerDuty receiver needs routing_key or routing_key_file") }
        return .pagerDuty(routingKey: key)
    }

    func mail(_ keys: Node.Mapping, in node: Node) throws(ConfigError) -> Receiver.Kind {
        var recipients: [MailMessage.Address] = []
        if let to = keys["to"] { for item in try items(to) { recipients.append(try address(item)) } }
        guard let from = keys["from"], !recipients.isEmpty else { throw error(node, "an e-mail receiver needs from and to") }
        var requiresTLS = true
        if let value = keys["require_tls"] { requiresTLS = try flag(value) }
        if !requiresTLS && keys["basic_auth"] != nil {
            throw error(node, "cannot send a password without TLS: remove require_tls or basic_auth")
        }
        return .mail(MailMessage(from: try address(from), to: recipients), requiresTLS: requiresTLS)
    }

    func webhook(_ keys: Node.Mapping, in node: Node) throws(ConfigError) -> Receiver.Kind {
        guard let body = keys["body"] else {
            if keys["content_type"] != nil { throw error(node, "content_type needs a body") }
            return .chat(.json)
        }
        let source = try text(body)
        var contentType = "application/json"
        if let value = keys["content_type"] { contentType = try text(value) }
        do throws(TemplateMistake) { return .webhook(try WebhookTemplate(parsing: source, contentType: contentType)) } catch {
            throw self.error(body, "invalid body: \(error.message)")
        }
    }

    private func address(_ node: Node) throws(ConfigError) -> MailMessage.Address {
        guard let address = MailMessage.Address(try text(node)) else {
            throw error(node, "invalid address: expected one ASCII address without a name, such as ops@example.com")
        }
        return address
    }

    /// A list, or its only item.
    private func items(_ node: Node) throws(ConfigError) -> [Node] {
        if case .scalar = node, !node.isNull { return [node] }
        return try list(node)
    }
}

extension Receiver {
    /// An e-mail entry with several addresses is one receiver per address, named `NAME:ADDRESS`, so that a rejected one delays no other.
    var perRecipient: [Receiver] {
        guard case .mail(let mail, let requiresTLS) = kind, mail.to.count > 1 else { return [self] }
        return mail.to.map { address in
            var receiver = self
            receiver.name = name + ":" + address.text
            receiver.kind = .mail(MailMessage(from: mail.from, to: [address]), requiresTLS: requiresTLS)
            return receiver
        }
    }

    /// Whether it is the receiver of this name, or one address of that entry.
    func isPart(of entry: String) -> Bool { name == entry || kind.isMail && name.hasPrefix(entry + ":") }
}
