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
            for place in notification.context.indices { notification.context[place].causeQuery = nil }
            pending.append(notification)
        }
    }

    /// Returns whether a notification has changed.
    package mutating func erase(_ erasure: StateErasure, rules: [CompiledRule]) -> Bool {
        let before = pending
        pending = pending.map { erasure.erased($0, rules: rules) }
        // A value that is not a number differs from itself.
        return zip(pending, before).contains { $0.quotedTexts != $1.quotedTexts }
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
    func write(to object: inout JSONObject) { if let json { object.raw("outbox", json) } }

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
            if !notification.inboxLink.isEmpty { object.string("inbox", notification.inboxLink) }
            object.objects("alerts", notification.notices) { notice, object in
                var bare = notice
                bare.forgetQuote()
                bare.write(to: &object)
            }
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
            notification.inboxLink = try member.optional("inbox", \.string) ?? ""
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
        if let lineQuery { object.object("line_query") { lineQuery.write(to: &$0) } }
        if let causeQuery { object.object("cause_query") { causeQuery.write(to: &$0) } }
        if let event { object.object("event") { event.write(to: &$0) } }
        if let incident { object.string("incident", incident) }
        if let selectedService { object.string("service", selectedService) }
        object.resultSource(source, relativeTo: labels)
        object.int("active", Int(activeAt))
        if let clearedAt { object.int("cleared", Int(clearedAt)) }
        if let reading { object.object("reading") { reading.write(to: &$0) } }
    }

    fileprivate init(_ json: JSONValue) throws(FormatError) {
        self.init(
            labels: Labels(try json.pairs("labels")), annotations: try json.pairs("annotations"),
            value: Double(try json.required("value", \.string)) ?? .nan, startsAt: try json.required("starts", \.integer),
            endsAt: try json.required("ends", \.integer), isResolved: json["resolved"] == .boolean(true))
        (isRepeat, link) = (json["repeat"] == .boolean(true), try json.required("link", \.string))
        if let stored = json["line_query"] { lineQuery = try LineQuery(stored) }
        if let stored = json["cause_query"] { causeQuery = try CauseQuery(stored) }
        if let stored = json["event"] { event = try ErrorEvent.Facts(stored) }
        silenceURL = json["silence"]?.string ?? ""
        incident = json["incident"]?.string
        selectedService = json["service"]?.string
        source = try json.resultSource(relativeTo: labels)
        activeAt = try json.optional("active", \.integer) ?? startsAt
        clearedAt = try json.optional("cleared", \.integer)
        if let stored = json["reading"] { reading = try AlertReading(stored) }
    }
}

extension LineQuery {
    fileprivate func write(to object: inout JSONObject) {
        object.string("query", text)
        object.int("start", Int(times.start))
        object.int("end", Int(times.end))
    }

    fileprivate init(_ json: JSONValue) throws(FormatError) {
        text = try json.required("query", \.string)
        times = TimeRange(start: try json.required("start", \.integer), end: try json.required("end", \.integer))
    }
}

extension ErrorEvent.Facts {
    /// The same form is stored, and sent to webhooks.
    func write(to object: inout JSONObject) {
        object.string("kind", kind.rawValue)
        object.string("term", term)
        object.string("environment", environment)
        object.string("version", version)
        if let usualCount { object.string("usual", GoNumber.general(usualCount)) }
        if let leader { object.string("related_to", leader) }
    }

    fileprivate init(_ json: JSONValue) throws(FormatError) {
        kind = try json.required("kind") { $0.string.flatMap(ErrorEvent.Kind.init) }
        term = try json.required("term", \.string)
        environment = try json.required("environment", \.string)
        version = try json.required("version", \.string)
        usualCount = try json.optional("usual", \.string).flatMap { Double($0) }
        leader = try json.optional("related_to", \.string)
    }
}
