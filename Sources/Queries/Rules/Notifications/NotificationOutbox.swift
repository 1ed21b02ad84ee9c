import LogModel
import LokiAPI

/// The notifications of a group that some receiver has not accepted. It is stored with the group's alerts, so whoever continues the group
/// also continues these (docs/format/rules.md).
public struct NotificationOutbox: Equatable, Sendable {
    /// Oldest first.
    public private(set) var pending: [Notification] = []
    /// By receiver, why its last attempt has failed.
    public var errors: [String: String] = [:]
    public private(set) var lastSequence = 0
    /// By receiver, when it has accepted a notification after an error; it is not stored.
    private(set) var recoveredAt: [String: Timestamp] = [:]

    public init() {}

    /// Whether a restart would have something to send.
    public var hasDurable: Bool { pending.contains(where: \.isDurable) }

    public func count(for receiver: String) -> Int { pending.count { $0.receivers.contains(receiver) } }

    public mutating func add(_ notifications: [Notification]) {
        for var notification in notifications {
            lastSequence += 1
            notification.sequence = lastSequence
            for place in notification.notices.indices { notification.notices[place].lineQuery = nil }
            pending.append(notification)
        }
    }

    /// Returns whether the stored form has changed.
    public mutating func remove(_ sequence: Int, for receiver: String, at time: Timestamp) -> Bool {
        guard let place = pending.firstIndex(where: { $0.sequence == sequence }) else { return false }
        if errors[receiver] != nil { recoveredAt[receiver] = time }
        let isChanged = errors.removeValue(forKey: receiver) != nil || pending[place].isDurable
        pending[place].receivers.removeAll { $0 == receiver }
        if pending[place].receivers.isEmpty { pending.remove(at: place) }
        return isChanged
    }
}

extension NotificationOutbox {
    /// Nil if there is nothing to store.
    var json: [UInt8]? {
        let durable = pending.filter(\.isDurable)
        if durable.isEmpty && errors.isEmpty { return nil }
        var object = JSONObject()
        object.pairs("errors", errors.map { Label($0.key, $0.value) }.sorted())
        object.objects("pending", durable) { notification, object in
            object.strings("to", notification.receivers)
            object.int("validity", Int(notification.validity))
            object.int("omitted", notification.omitted)
            if let labels = notification.groupLabels { object.pairs("group", labels.pairs) }
            object.objects("alerts", notification.notices) { $0.write(to: &$1) }
            object.objects("context", notification.context) { $0.write(to: &$1) }
        }
        return object.closed
    }

    init(_ json: JSONValue) throws(FormatError) {
        for label in try json.pairs("errors") { errors[label.name] = label.value }
        for member in try json.required("pending", \.array) {
            var notification = Notification(
                receivers: try member.required("to", \.array).compactMap(\.string),
                notices: try member.required("alerts", \.array).map(AlertNotice.init))
            notification.context = try member.required("context", \.array).map(AlertNotice.init)
            notification.validity = try member.required("validity", \.integer)
            notification.omitted = Int(try member.required("omitted", \.integer))
            if member["group"] != nil { notification.groupLabels = Labels(try member.pairs("group")) }
            add([notification])
        }
    }
}

extension AlertNotice {
    fileprivate func write(to object: inout JSONObject) {
        object.pairs("labels", labels.pairs)
        object.pairs("annotations", annotations)
        object.string("value", "\(value)")
        object.int("starts", Int(startsAt))
        object.int("ends", Int(endsAt))
        object.bool("resolved", isResolved)
        object.bool("repeat", isRepeat)
        object.string("link", link)
        if !silenceURL.isEmpty { object.string("silence", silenceURL) }
        if let line { object.string("line", line) }
        if let incident { object.string("incident", incident) }
    }

    fileprivate init(_ json: JSONValue) throws(FormatError) {
        self.init(
            labels: Labels(try json.pairs("labels")), annotations: try json.pairs("annotations"),
            value: Double(try json.required("value", \.string)) ?? .nan, startsAt: try json.required("starts", \.integer),
            endsAt: try json.required("ends", \.integer), isResolved: json["resolved"] == .boolean(true))
        (isRepeat, link, line) = (json["repeat"] == .boolean(true), try json.required("link", \.string), json["line"]?.string)
        silenceURL = json["silence"]?.string ?? ""
        incident = json["incident"]?.string
    }
}
