import LogModel
import LokiAPI

/// An alert's place in an incident (decision 0105).
///
/// No node owns an incident: it consists of the alerts that have the same ID.
struct IncidentMembership: Equatable, Sendable {
    /// Failures that begin within this time of each other are one incident.
    static let together: Int64 = 60 * .nanosecondsPerSecond
    /// A busy service's outage fires within this time of its first failure.
    static let forming = 2 * together

    var id: String
    /// The first member's ``IncidentMember/onset`` and ``IncidentMember/noticedAt``. Later members
    /// are compared with these, so that a chain of failures does not become one incident.
    var onset: Timestamp?
    var noticedAt: Timestamp
    /// The alert's own ``CompiledRule/definitionHash``, for its history.
    var rule = ""
    /// The alert's value when it joined. Its last one is that of the recovery.
    var value: Double?

    var start: Timestamp { onset ?? noticedAt }

    /// Whether an error that first occurred at this time began with the incident.
    func began(withErrorAt time: Timestamp) -> Bool {
        let earliest = start.saturatingSubtract(onset == nil ? Self.forming : Self.together)
        return earliest <= time && time <= start.saturatingAdd(Self.together)
    }
}

extension IncidentMembership {
    private static let timeDigits = 8

    /// The part of the ID that an evaluation finds again if it is repeated after a crash.
    var stableID: String { String(id.dropFirst(Self.timeDigits)) }

    /// The ID begins with the time, by which the history of an ended incident is found.
    ///
    /// - Parameter open: the other incidents, one of which the same labels may have opened.
    init(openedBy member: IncidentMember, at time: Timestamp, beside open: [IncidentMembership]) {
        let seconds = String(UInt32(clamping: time / .nanosecondsPerSecond), radix: 16)
        let taken = Set(open.map(\.stableID))
        var hash = member.alert.labels.fingerprint
        while taken.contains(String(hash.suffix(Self.timeDigits))) {
            hash = AlertNotice.hash([hash])
        }
        id = String(repeating: "0", count: Self.timeDigits - seconds.count) + seconds
        id += hash.suffix(Self.timeDigits)
        onset = member.onset
        noticedAt = member.noticedAt
    }

    /// Returns when an incident was opened, or nil for an invalid ID.
    static func time(of id: String) -> Timestamp? {
        guard id.utf8.count == 2 * timeDigits, id.allSatisfy(\.isHexDigit) else { return nil }
        return UInt32(id.prefix(timeDigits), radix: 16).map { Int64($0) * .nanosecondsPerSecond }
    }

    init(_ json: JSONValue) throws(FormatError) {
        id = try json.required("id", \.string)
        onset = try json.optional("onset", \.integer)
        noticedAt = try json.required("noticed", \.integer)
        rule = try json.required("rule", \.string)
        value = try json.optional("value", \.string).flatMap { Double($0) }
    }

    func write(to object: inout JSONObject) {
        object.string("id", id)
        if let onset { object.int("onset", Int(onset)) }
        object.int("noticed", Int(noticedAt))
        object.string("rule", rule)
        if let value { object.string("value", "\(value)") }
    }
}

extension CompiledRule {
    /// Tells rules of the same name and labels apart.
    var definitionHash: String { AlertNotice.hash([rule.name, rule.bareExpression]) }
}

extension Timestamp {
    func isWithin(_ length: Int64, of other: Timestamp) -> Bool {
        saturatingSubtract(other).magnitude <= length.magnitude
    }
}
