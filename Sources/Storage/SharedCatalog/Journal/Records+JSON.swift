import LogCatalog
import LogModel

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

extension DeleteRecord {
    var json: JSONValue {
        var json = JSONMembers()
        json.set("id", .text(id))
        json.set("tenant", .text(tenant))
        json.set("query", .text(query))
        json.set("start", start)
        json.set("end", end)
        json.set("created", created)
        json.set("state", state.rawValue)
        return json.value
    }

    init?(_ json: JSONValue) {
        guard let id = json["id"]?.string, let tenant = json["tenant"]?.string, let query = json["query"]?.string,
            let start = json["start"]?.integer, let end = json["end"]?.integer, let created = json["created"]?.integer,
            let state = json["state"]?.integer.flatMap({ State(rawValue: Int($0)) })
        else { return nil }
        self.init(id: id, tenant: tenant, query: query, start: start, end: end, created: created, state: state)
    }
}

extension CatalogRecord.Key {
    var members: JSONMembers {
        var json = JSONMembers()
        json.set("kind", .text(kind))
        json.set("tenant", .text(tenant))
        json.set("id", .text(id))
        return json
    }

    init?(_ json: JSONValue) {
        guard let kind = json["kind"]?.string, let tenant = json["tenant"]?.string, let id = json["id"]?.string else { return nil }
        self.init(kind: kind, tenant: tenant, id: id)
    }
}

extension CatalogRecord {
    var json: JSONValue {
        var json = key.members
        json.set("version", version)
        json.set("must_understand", .boolean(mustUnderstand))
        json.set("body", .text(body))
        return json.value
    }

    init?(_ json: JSONValue) {
        guard let key = Key(json), let version = json["version"]?.integer, case .boolean(let flag)? = json["must_understand"],
            let body = json["body"]?.string
        else { return nil }
        self.init(key: key, version: Int(version), mustUnderstand: flag, body: body)
    }
}

extension JSONMembers {
    mutating func set(about: String, _ abilities: NodeAbilities) {
        set("about", .text(about))
        set("format", abilities.format)
        set("records", .members(abilities.records.sorted { $0.key < $1.key }.map { ($0.key, .number("\($0.value)")) }))
    }
}

extension JSONValue {
    /// The description and abilities of a node.
    var nodeDescription: (about: String, abilities: NodeAbilities) {
        let about = self["about"]?.string ?? ""
        var abilities = NodeAbilities(format: Int(self["format"]?.integer ?? 1))
        for (kind, version) in self["records"]?.object ?? [] { abilities.records[kind] = version.integer.map { Int($0) } }
        return (about, abilities)
    }
}

extension RuleGroupRecord {
    var json: JSONValue {
        guard case .members(let members) = key.json(with: "body", body) else { return .null }
        return .members(members + [("changed", .number("\(changed)"))])
    }

    init?(_ json: JSONValue) {
        guard let key = Key(json), let body = json["body"]?.string, let changed = json["changed"]?.integer else { return nil }
        self.init(key, body: body, changed: changed)
    }
}

extension RuleGroupRecord.Key: Comparable {
    public static func < (a: Self, b: Self) -> Bool { (a.tenant, a.namespace, a.name) < (b.tenant, b.namespace, b.name) }

    var json: JSONValue { .members([("tenant", .text(tenant)), ("namespace", .text(namespace)), ("name", .text(name))]) }

    func json(with name: String, _ text: String) -> JSONValue {
        .members([("tenant", .text(tenant)), ("namespace", .text(namespace)), ("name", .text(self.name)), (name, .text(text))])
    }

    init?(_ json: JSONValue) {
        guard let tenant = json["tenant"]?.string, let namespace = json["namespace"]?.string, let name = json["name"]?.string else {
            return nil
        }
        self.init(tenant: tenant, namespace: namespace, name: name)
    }
}
