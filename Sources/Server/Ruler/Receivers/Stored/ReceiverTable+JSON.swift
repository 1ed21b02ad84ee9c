import LogCatalog
import LogModel
import Rules

/// The receivers of all tenants as an administrator sees them, which is without their secrets.
extension ReceiverTable {
    static let unreadable = "this release cannot read the receiver: remove it, and add it again"

    /// The body of `GET /sigyn/api/v1/admin/receivers`.
    ///
    /// - Parameter isCurrent: the catalog has just been read.
    public func list(isCurrent: Bool) -> JSONValue {
        let configured = notifier.channels.filter { !$0.receiver.isStored }.map(json(ofConfigured:))
        let stored = rows.sorted { $0.key < $1.key }.map { name, entry in
            entry.map(json(of:)) ?? json(ofUnreadable: name)
        }
        var warnings: [String] = []
        if !isCurrent {
            warnings.append("the catalog is unavailable, so recent changes may be missing")
        }
        if !notifier.isCurrent {
            warnings.append("cannot reload ruler.receivers_file: see the server's log")
        }
        var list = JSONMembers()
        list.set("receivers", .array(stored + configured))
        list.set("warnings", warnings.map(JSONValue.text))
        return list.value
    }

    func json(of entry: StoredReceiver) -> JSONValue {
        var json = members(entry.name, kind: entry.kind, source: "stored")
        json.set("address", .text(entry.receiver.address))
        json.set("settings", entry.settings.removing(entry.secretKeys))
        json.set("secrets", .array(entry.secretKeys.map(JSONValue.text)))
        json.set("revision", .text(entry.revision))
        json.set("tested", .boolean(entry.isTested))
        if let error = error(of: entry) { json.set("error", .text(error)) }
        return json.value
    }

    private func json(ofConfigured channel: ReceiverChannel) -> JSONValue {
        let receiver = channel.receiver
        var settings = JSONMembers()
        if let selector = receiver.route.selector { settings.set("matchers", .text(selector)) }
        if receiver.route.isDefault { settings.set("default", .boolean(true)) }
        settings.set("tenants", receiver.tenants.map(JSONValue.text))
        let kind = receiver.kind.isWebhook ? "webhook" : receiver.kind.title
        var json = members(receiver.name, kind: kind, source: "file")
        json.set("address", .text(receiver.address))
        json.set("settings", settings.value)
        if let error = channel.lastError { json.set("error", .text(error)) }
        return json.value
    }

    private func json(ofUnreadable name: String) -> JSONValue {
        var json = members(name, kind: "unknown", source: "stored")
        json.set("address", .text(""))
        json.set("settings", .members([]))
        json.set("error", .text(Self.unreadable))
        return json.value
    }

    private func members(_ name: String, kind: String, source: String) -> JSONMembers {
        var json = JSONMembers()
        json.set("name", .text(name))
        json.set("kind", .text(kind))
        json.set("source", .text(source))
        return json
    }

    private func error(of entry: StoredReceiver) -> String? {
        if notifier.isConfigured(entry.name) {
            return "not in use: the server's configuration has a receiver of the same name"
        }
        let channels = notifier.channels.filter { $0.receiver.isPart(of: entry.name) }
        if channels.isEmpty { return "not in use: cannot open its queue; see the server's log" }
        return channels.compactMap(\.lastError).first
    }
}

extension ReceiverChannel {
    fileprivate var lastError: String? {
        status.failures.values.min { $0.since < $1.since }?.reason
    }
}

extension Receiver {
    /// The scheme and the host; empty if the URL is in a file.
    fileprivate var address: String {
        guard case .text(let secret) = url else { return "" }
        // The masked form, because a password with a slash would pass for a host.
        let parts = ReceiverURL(Secret(url: secret.revealed, isWebhook: true).description)
        return parts.scheme + parts.host
    }
}
