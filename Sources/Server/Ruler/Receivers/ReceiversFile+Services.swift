import LogModel
import LogQL
import Rules
import ServerConfig

/// The keys of the receivers file for routes, grouping, PagerDuty, e-mail, templated webhooks and heartbeats.
extension ReceiversFile {
    /// A selector, or as in Alertmanager a list of matchers that must all hold.
    func matching(_ node: ConfigNode) throws(ConfigError) -> LabelMatching {
        let expected =
            "invalid matchers: expected a selector in quotes, such as '{severity=\"page\"}'"
        if node.isMapping { throw node.error(expected) }
        var matchers: [Matcher] = []
        for item in try node.items() {
            let text = try item.text()
            let query: LogQuery
            do throws(SyntaxError) {
                query = try LogQuery(parsingFilter: text.hasPrefix("{") ? text : "{\(text)}")
            } catch {
                throw item.error("\(expected): \(error)")
            }
            if !query.stages.isEmpty { throw item.error(expected) }
            matchers += query.matchers
        }
        if matchers.isEmpty { throw node.error(expected) }
        do throws(RegexError) { return try LabelMatching(matchers) } catch {
            throw node.error("invalid matchers: \(error)")
        }
    }

    func groupBy(_ node: ConfigNode) throws(ConfigError) -> [String] {
        let names = try node.items().texts()
        let areNames = names.allSatisfy { name in
            !name.isEmpty && !name.contains { $0.isWhitespace || ",=\"{}".contains($0) }
                && name != DirectReceiver.allLabels
        }
        guard !node.isNull, areNames || names == [DirectReceiver.allLabels] else {
            throw node.invalid(
                expected:
                    "label names such as [alertname, service_name], [] for one group, or ['...'] for none"
            )
        }
        return names
    }

    func heartbeat(_ node: ConfigNode) throws(ConfigError) -> Receiver.Kind {
        var interval: Int64 = 60 * .nanosecondsPerSecond
        if let value = node["interval"] {
            let expected = "a duration of at least 1s, such as 1m"
            interval = try value.duration(atLeast: .nanosecondsPerSecond, expected: expected)
        }
        guard let value = node["method"] else {
            return .heartbeat(interval: interval, usesGET: false)
        }
        let method = try value.text().uppercased()
        guard ["GET", "POST"].contains(method) else {
            throw value.error("invalid method: expected POST or GET")
        }
        return .heartbeat(interval: interval, usesGET: method == "GET")
    }

    func pagerDuty(_ node: ConfigNode) throws(ConfigError) -> Receiver.Kind {
        var key = SecretSource.text(Secret(""))
        if let value = node["routing_key"] { key = .text(Secret(try value.text())) }
        if let value = node["routing_key_file"] { key = try secretFile(value) }
        if try key.read().isEmpty {
            throw node.error("a PagerDuty receiver needs \(spellings(of: "routing_key"))")
        }
        return .pagerDuty(routingKey: key)
    }

    func mail(_ node: ConfigNode) throws(ConfigError) -> Receiver.Kind {
        let recipients = try node["to"]?.items().map(address) ?? []
        guard let from = node["from"], !recipients.isEmpty else {
            throw node.error("an e-mail receiver needs from and to")
        }
        let requiresTLS = try node["require_tls"]?.flag() ?? true
        if !requiresTLS && node["basic_auth"] != nil {
            throw node.error("cannot send a password without TLS: remove require_tls or basic_auth")
        }
        return .mail(MailMessage(from: try address(from), to: recipients), requiresTLS: requiresTLS)
    }

    func webhook(_ node: ConfigNode) throws(ConfigError) -> Receiver.Kind {
        guard let body = node["body"] else {
            if node["content_type"] != nil { throw node.error("content_type needs a body") }
            return .chat(.json)
        }
        let source = try body.text()
        let contentType = try node["content_type"]?.text() ?? "application/json"
        do throws(TemplateMistake) {
            return .webhook(try WebhookTemplate(parsing: source, contentType: contentType))
        } catch {
            var mask = SecretMask()
            mask.add(template: source)
            throw body.error("invalid body: \(mask.apply(to: error.message))")
        }
    }

    private func address(_ node: ConfigNode) throws(ConfigError) -> MailMessage.Address {
        guard let address = MailMessage.Address(try node.text()) else {
            throw node.error(
                "invalid address: expected one ASCII address without a name, such as ops@example.com"
            )
        }
        return address
    }
}

extension Receiver {
    /// An e-mail entry with several addresses is one receiver per address, named `NAME:ADDRESS`, so that a rejected one delays no other.
    var perRecipient: [Receiver] {
        guard case .mail(let mail, let requiresTLS) = kind, mail.to.count > 1 else { return [self] }
        return mail.to.map { address in
            var receiver = self
            receiver.name = name + ":" + address.text
            receiver.kind = .mail(
                MailMessage(from: mail.from, to: [address]), requiresTLS: requiresTLS)
            return receiver
        }
    }

    /// Whether it is the receiver of this name, or one address of that entry.
    func isPart(of entry: String) -> Bool {
        name == entry || kind.isMail && name.hasPrefix(entry + ":")
    }
}
