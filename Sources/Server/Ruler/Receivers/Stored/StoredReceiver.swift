import Documents
import LogCatalog
import LogModel

/// A receiver that an administrator has added through the API (docs/format/rules.md, "Receivers").
struct StoredReceiver: Document {
    /// The keys whose values are returned. All others are secret.
    static let publicKeys: Set = [
        "content_type", "default", "from", "group_by", "interval", "matchers", "method",
        "require_tls", "send_resolved", "sigv4", "tenants", "timeout", "tls", "to", "topic_arn",
        "write_relabel_configs",
    ]

    /// The keys that decide who can read a request.
    private static let destinationKeys = ["url", "tls", "require_tls"]
    private static let pagerMatchers = "{severity=~\"page|critical\"}"
    private static let sections: KeyValuePairs<String, ReceiversFile.Section> = [
        "slack": .chats, "discord": .chats, "mattermost": .chats, "teams": .chats,
        "pagerduty": .pagerduty, "email": .email, "webhook": .webhooks, "heartbeat": .heartbeats,
        "alertmanager": .alertmanagers, "sns": .sns, "remote_write": .remoteWrite,
    ]

    let kind: String
    /// An entry of the receivers file, without `name` and `form`.
    let settings: JSONValue
    let receiver: Receiver
    /// Random, so that it says nothing about the secrets.
    private(set) var revision = String(UInt64.random(in: 1 << 60 ... .max), radix: 16)
    /// Whether it has accepted the last test, with its current secrets.
    var isTested = false

    var name: String { receiver.name }

    /// - Parameter request: `kind`, and the keys of the receivers file.
    init(name: String, request: JSONValue) throws(ConfigError) {
        let kind = request["kind"]?.string ?? ""
        var defaults = JSONMembers()
        if kind == "pagerduty" && request["default"] != .boolean(true) {
            defaults.set("matchers", .text(Self.pagerMatchers))
        }
        if let given = request["name"], given != .text(name) {
            throw ConfigError("invalid name: expected that of the path")
        }
        let settings = defaults.value.patched(with: request.removing(["kind", "name"]))
        try self.init(name: name, kind: kind, settings: settings)
    }

    init(id: String, stored text: String) throws {
        let json = try JSONValue(parsing: text)
        guard let kind = json["kind"]?.string, let revision = json["revision"]?.string,
            let settings = json["settings"]
        else { throw FormatError(.invalid("expected kind, revision and settings"), at: 0) }
        try self.init(name: id, kind: kind, settings: settings)
        self.revision = revision
        isTested = json["tested"] == .boolean(true)
    }

    private init(name: String, kind: String, settings: JSONValue) throws(ConfigError) {
        guard let section = Self.sections.first(where: { $0.key == kind })?.value else {
            let kinds = Self.sections.map(\.key).joined(separator: ", ")
            throw ConfigError("invalid kind: expected one of \(kinds)")
        }
        if settings["form"] != nil { throw ConfigError("cannot set form: the kind selects it") }
        // The file also accepts texts such as `off`, which the API's clients would misread.
        for key in ["default", "require_tls", "send_resolved"] where settings[key]?.string != nil {
            throw ConfigError("invalid \(key): expected true or false, without quotes")
        }
        var entry = (settings.object ?? []) + [(name: "name", value: .text(name))]
        if section == .chats { entry.append((name: "form", value: .text(kind))) }
        receiver = try ReceiversFile.stored(.members(entry), in: section)
        self.kind = kind
        self.settings = settings
    }

    var stored: String {
        var json = JSONMembers()
        json.set("kind", .text(kind))
        json.set("revision", .text(revision))
        json.set("tested", .boolean(isTested))
        json.set("settings", settings)
        return json.value.text
    }

    var secretKeys: [String] {
        (settings.object ?? []).map(\.name).filter { !Self.publicKeys.contains($0) }.sorted()
    }

    /// - Parameter request: a JSON merge patch of the settings.
    func changed(by request: JSONValue) throws(ConfigError) -> StoredReceiver {
        for (key, value) in [("name", name), ("kind", kind)] {
            guard let given = request[key], given != .text(value) else { continue }
            throw ConfigError("cannot change the \(key): add another receiver, and remove this one")
        }
        let patch = request.removing(["kind", "name", "revision"])
        var new = try StoredReceiver(
            name: name, kind: kind, settings: settings.patched(with: patch))
        func differs(_ key: String) -> Bool { settings[key] != new.settings[key] }
        if let moved = Self.destinationKeys.first(where: differs) {
            let given = JSONValue.null.patched(with: patch)
            let kept = new.secretKeys.filter { given[$0] != new.settings[$0] }
            guard kept.isEmpty else {
                throw ConfigError(
                    "cannot keep secrets when \(moved) changes: "
                        + "enter \(kept.joined(separator: " and ")) again")
            }
        }
        let testedKeys = secretKeys + new.secretKeys + Self.destinationKeys + ["to", "topic_arn"]
        new.isTested = isTested && !testedKeys.contains(where: differs)
        return new
    }
}

extension JSONValue {
    func removing(_ names: [String]) -> JSONValue {
        .members((object ?? []).filter { !names.contains($0.name) })
    }

    /// Applies a merge patch (RFC 7396). The members are sorted, so that results can be compared.
    fileprivate func patched(with patch: JSONValue) -> JSONValue {
        guard let changes = patch.object else { return patch }
        var members = Dictionary((object ?? []).map { ($0.name, $0.value) }) { $1 }
        for (name, value) in changes {
            members[name] = value == .null ? nil : (members[name] ?? .null).patched(with: value)
        }
        return .members(members.sorted { $0.key < $1.key }.map { (name: $0.key, value: $0.value) })
    }
}
