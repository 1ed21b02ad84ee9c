import LogCatalog
import LogModel
import Migrations

extension JournalEntry {
    /// The text that lies in the table or the bucket.
    var text: [UInt8] {
        var stored = self
        stored.rows = rows.encoded()
        return ChecksummedJSON.encode(stored.json)
    }

    private var json: JSONValue {
        var json = JSONMembers()
        json.set("v", format.rawValue)
        json.set("id", .text(Self.hex(id)))
        json.set("prev", .text(Self.hex(previous)))
        json.set("at", .text(at))
        json.set("what", .text(what))
        if node > 0 {
            json.set("node", node)
            json.set("seq", sequence)
        }
        if let begin { json.set("begin", JSONValue(record: begin, begin.abilities)) }
        if let end { json.set("end", end) }
        if let log { json.set("log", JSONValue(record: log)) }
        json.set("add", adding.map(\.json))
        json.set("remove", removing.map { .number("\($0)") })
        json.set("seek", seeking.map { .number("\($0)") })
        json.set("delete", records: puttingDeletes)
        json.set("forget", removingDeletes.map { .text($0) })
        json.set("rules", records: rules.putting)
        json.set("rules_gone", records: rules.removing.sorted())
        json.set("rules_state", records: StoredRuleState.sorted(rules.remembering))
        let edits = stateEdits.sorted { $0.key < $1.key }.map { key, edit in
            JSONValue.array([JSONValue(record: key), .text(edit.prefix), .number("\(edit.kept)")])
        }
        json.set("rules_state_edit", edits)
        json.set("records", records: rules.records.sorted)
        json.set("records_gone", records: rules.records.removing.sorted())
        if isFencing { json.set("fence", .boolean(true)) }
        if isClosing { json.set("close", .boolean(true)) }
        if !lifecycle.isEmpty { json.set("lifecycle", lifecycle.json) }
        return json.value
    }

    /// - Throws: ``CatalogError`` for an entry that is corrupt or of a later format.
    init(parsing text: [UInt8], number: UInt64) throws(CatalogError) {
        let corrupt = CatalogError.needsRebuild("entry \(number) of the shared catalog is corrupt")
        let json: JSONValue
        do { json = try JSONValue(parsing: text) } catch { throw corrupt }
        guard JournalMigration.predatesChecksums(json) || ChecksummedJSON.isIntact(text), let version = json["v"]?.integer else {
            throw corrupt
        }
        guard let format = FormatLevel(rawValue: Int(version)) else {
            throw CatalogError(
                .incompatible, "the shared catalog has entries of a newer format version: upgrade sigyn")
        }
        let entry: JournalEntry?
        do { entry = try JournalEntry(JournalMigration.converted(entry: json, from: format.rawValue)) } catch { throw corrupt }
        guard let entry else { throw corrupt }
        self = entry
        self.format = format
        rows = try rows.decoded()
    }

    private init?(_ json: JSONValue) throws {
        guard let id = json["id"]?.string.flatMap({ UInt64($0, radix: 16) }), let lifecycle = LifecycleChange(json["lifecycle"] ?? .null),
            let adding = json.list("add", SegmentRecord.init), let removing = json.list("remove", \.unsigned),
            let seeking = json.list("seek", \.unsigned)
        else { return nil }
        self.init(id: id, at: json["at"]?.string ?? "", what: json["what"]?.string ?? "")
        (self.lifecycle, self.adding, self.removing, self.seeking) = (lifecycle, adding, removing, seeking)
        previous = json["prev"]?.string.flatMap { UInt64($0, radix: 16) } ?? 0
        node = json["node"]?.unsigned ?? 0
        sequence = json["seq"]?.unsigned ?? 0
        if let stored = json["begin"] {
            begin = try stored.record(Begin.self)
            begin?.abilities = try stored.record(NodeAbilities.self)
        }
        end = json["end"]?.unsigned
        log = try json["log"]?.record(Log.self)
        puttingDeletes = try json["delete"]?.record([DeleteRecord].self) ?? []
        removingDeletes = try json["forget"]?.record([String].self) ?? []
        rules.putting = try json["rules"]?.record([RuleGroupRecord].self) ?? []
        rules.removing = try json["rules_gone"]?.record([RuleGroupRecord.Key].self) ?? []
        for state in try json["rules_state"]?.record([StoredRuleState].self) ?? [] { rules.remembering[state.key] = state.body }
        for record in try json["records"]?.record([CatalogRecord].self) ?? [] { rules.records.put(record) }
        for key in try json["records_gone"]?.record([CatalogRecord.Key].self) ?? [] { rules.records.remove(key) }
        for edit in json["rules_state_edit"]?.array ?? [] {
            guard let key = try edit[0]?.record(RuleGroupRecord.Key.self), let prefix = edit[1]?.string, let kept = edit[2]?.unsigned
            else { return nil }
            stateEdits[key] = PrefixEdit(prefix: prefix, kept: Int(clamping: kept))
        }
        isFencing = json["fence"] == .boolean(true)
        isClosing = json["close"] == .boolean(true)
    }

    static func hex(_ number: UInt64) -> String {
        let digits = String(number, radix: 16)
        return String(repeating: "0", count: 16 - digits.count) + digits
    }
}
