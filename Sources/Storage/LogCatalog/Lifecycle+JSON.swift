import LogModel

extension LifecycleChange {
    public var json: JSONValue {
        var json = JSONMembers()
        if let storeID { json.set("store", storeID) }
        json.set("retire", retiring.map(\.json))
        json.set("deleted", deletedSegments.map { .number("\($0)") })
        json.set("deleted_wals", deletedWALs.map { .number("\($0)") })
        json.set("damaged_wal", damagedWAL.map(\.json))
        json.set("dropped_wal", droppedWAL.map { .text($0) })
        if drops > 0 { json.set("drops", drops) }
        return json.value
    }

    public init?(_ json: JSONValue) {
        guard let retiring = json.list("retire", Retirement.init), let deleted = json.list("deleted", \.unsigned),
            let wals = json.list("deleted_wals", \.unsigned), let damaged = json.list("damaged_wal", WALDamage.init),
            let dropped = json.list("dropped_wal", \.string)
        else { return nil }
        (storeID, drops) = (json["store"]?.integer, json["drops"]?.unsigned ?? 0)
        (self.retiring, deletedSegments, deletedWALs, damagedWAL, droppedWAL) = (retiring, deleted, wals, damaged, dropped)
    }
}

extension Retirement {
    var json: JSONValue {
        var json = JSONMembers()
        json.set("segment", segment)
        json.set("object", object)
        json.set("reason", .text(reason.rawValue))
        json.set("at", time)
        extent?.write(to: &json)
        if let rows { json.set("rows", rows) }
        if let objectBytes { json.set("object_bytes", objectBytes) }
        if let objectCRC { json.set("object_crc", objectCRC) }
        if let rewrite { json.set("rewrite", rewrite) }
        return json.value
    }

    init?(_ json: JSONValue) {
        guard let segment = json["segment"]?.unsigned, let object = json["object"]?.unsigned,
            let reason = json["reason"]?.string.flatMap(Reason.init), let time = json["at"]?.integer
        else { return nil }
        self.init(object: object, reason, at: time)
        (self.segment, extent) = (segment, Extent(json))
        rows = json["rows"]?.integer.map(Int.init)
        objectBytes = json["object_bytes"]?.integer.map(Int.init)
        objectCRC = json["object_crc"]?.unsigned.flatMap(UInt32.init(exactly:))
        rewrite = json["rewrite"]?.unsigned
    }
}

extension WALDamage {
    var json: JSONValue {
        var json = JSONMembers()
        json.set("name", .text(name))
        if isQuarantined { json.set("quarantined", .boolean(true)) }
        json.set("at", time)
        extent?.write(to: &json)
        return json.value
    }

    init?(_ json: JSONValue) {
        guard let name = json["name"]?.string, let time = json["at"]?.integer else { return nil }
        self.init(name: name, extent: Extent(json), at: time)
        isQuarantined = json["quarantined"] == .boolean(true)
    }
}

extension Extent {
    fileprivate func write(to json: inout JSONMembers) {
        json.set("tenant", .text(tenant))
        json.set("first", first)
        json.set("last", last)
    }

    fileprivate init?(_ json: JSONValue) {
        guard let tenant = json["tenant"]?.string, let first = json["first"]?.integer, let last = json["last"]?.integer else { return nil }
        self.init(tenant: tenant, first: first, last: last)
    }
}
