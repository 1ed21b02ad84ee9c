import LogCatalog
import LogModel

/// Coded by hand, because a checkpoint may have a million of them.
extension SegmentRecord {
    var json: JSONValue {
        var json = JSONMembers()
        json.set("id", id)
        json.set("tenant", .text(tenant))
        json.set("order", order)
        json.set("level", level)
        json.set("first", firstTime)
        json.set("last", lastTime)
        json.set("rows", rows)
        json.set("streams", streams)
        json.set("raw", rawBytes)
        json.set("stored", storedBytes)
        json.set("tail", tailOffset)
        if let place { json.set("in", [place.object, UInt64(place.offset), UInt64(place.objectBytes)].map { .number("\($0)") }) }
        return json.value
    }

    init?(_ json: JSONValue) {
        func count(_ name: String) -> Int? { json[name]?.integer.flatMap { $0 < 0 ? nil : Int($0) } }
        guard let id = json["id"]?.unsigned, let tenant = json["tenant"]?.string, let order = json["order"]?.unsigned,
            let level = count("level"), let first = json["first"]?.integer, let last = json["last"]?.integer, let rows = count("rows"),
            let streams = count("streams"), let raw = count("raw"), let stored = count("stored"), let tail = count("tail")
        else { return nil }
        var place: Place?
        if let within = json["in"] {
            guard let object = within[0]?.unsigned, let offset = within[1]?.integer, let bytes = within[2]?.integer else { return nil }
            place = Place(object: object, offset: Int(offset), objectBytes: Int(bytes))
        }
        self.init(
            id: id, tenant: tenant, order: order, level: level, firstTime: first, lastTime: last, rows: rows, streams: streams,
            rawBytes: raw,
            storedBytes: stored, tailOffset: tail, place: place)
    }
}

extension RuleGroupRecord.Key: Comparable {
    public static func < (a: Self, b: Self) -> Bool { (a.tenant, a.namespace, a.name) < (b.tenant, b.namespace, b.name) }
}

/// The alert state of a rule group.
struct StoredRuleState: Codable {
    private let tenant: String
    private let namespace: String
    private let name: String
    let body: String

    var key: RuleGroupRecord.Key { RuleGroupRecord.Key(tenant: tenant, namespace: namespace, name: name) }

    static func sorted(_ states: [RuleGroupRecord.Key: String]) -> [StoredRuleState] {
        states.sorted { $0.key < $1.key }.map { key, body in
            StoredRuleState(tenant: key.tenant, namespace: key.namespace, name: key.name, body: body)
        }
    }
}

extension JSONMembers {
    /// An empty list is left out.
    mutating func set(_ name: String, records: [some Encodable]) { set(name, records.map { JSONValue(record: $0) }) }
}
