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
        if let begin {
            var members = JSONMembers()
            members.set("node", begin.node)
            members.set(about: begin.about, begin.abilities)
            if !begin.address.isEmpty { members.set("address", .text(begin.address)) }
            if begin.keepsLog { members.set("keeps_log", .boolean(true)) }
            if let former = begin.continues { members.set("continues", former) }
            if let log = begin.log { members.set("log", log) }
            json.set("begin", members.value)
        }
        if let end { json.set("end", end) }
        if let log {
            var members = JSONMembers()
            members.set("of", log.of)
            members.set("from", log.from)
            members.set("to", log.to)
            json.set("log", members.value)
        }
        json.set("add", adding.map(\.json))
        json.set("remove", removing.map { .number("\($0)") })
        json.set("seek", seeking.map { .number("\($0)") })
        json.set("delete", puttingDeletes.map(\.json))
        json.set("forget", removingDeletes.map { .text($0) })
        json.set("rules", rules.putting.map(\.json))
        json.set("rules_gone", rules.removing.sorted(by: <).map(\.json))
        json.set("rules_state", rules.remembering.sorted { $0.key < $1.key }.map { $0.key.json(with: "body", $0.value) })
        json.set(
            "rules_state_edit",
            stateEdits.sorted { $0.key < $1.key }.map { .array([$0.key.json, .text($0.value.prefix), .number("\($0.value.kept)")]) })
        json.set("records", rules.records.sorted.map(\.json))
        json.set("records_gone", rules.records.removing.sorted().map(\.members.value))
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
        guard let entry = JournalEntry(JournalMigration.converted(entry: json, from: format.rawValue)) else { throw corrupt }
        self = entry
        self.format = format
        rows = try rows.decoded()
    }

    private init?(_ json: JSONValue) {
        guard let id = json["id"]?.string.flatMap({ UInt64($0, radix: 16) }), let lifecycle = LifecycleChange(json["lifecycle"] ?? .null)
        else { return nil }
        self.init(id: id, at: json["at"]?.string ?? "", what: json["what"]?.string ?? "")
        self.lifecycle = lifecycle
        previous = json["prev"]?.string.flatMap { UInt64($0, radix: 16) } ?? 0
        guard let adding = json.list("add", SegmentRecord.init), let removing = json.list("remove", \.unsigned),
            let seeking = json.list("seek", \.unsigned), let deletes = json.list("delete", DeleteRecord.init),
            let forget = json.list("forget", \.string), let rules = json.list("rules", RuleGroupRecord.init),
            let gone = json.list("rules_gone", RuleGroupRecord.Key.init),
            let records = json.list("records", CatalogRecord.init), let goneRecords = json.list("records_gone", CatalogRecord.Key.init),
            let memories = json.list(
                "rules_state", { entry in RuleGroupRecord.Key(entry).flatMap { key in entry["body"]?.string.map { (key, $0) } } })
        else { return nil }
        node = json["node"]?.unsigned ?? 0
        sequence = json["seq"]?.unsigned ?? 0
        if let begin = json["begin"] {
            guard let node = begin["node"]?.unsigned else { return nil }
            let (about, abilities) = begin.nodeDescription
            self.begin = Begin(
                node: node, about: about, address: begin["address"]?.string ?? "",
                keepsLog: begin["keeps_log"] == .boolean(true), continues: begin["continues"]?.unsigned, log: begin["log"]?.unsigned,
                abilities: abilities)
        }
        end = json["end"]?.unsigned
        if let log = json["log"] {
            guard let of = log["of"]?.unsigned, let from = log["from"]?.unsigned, let to = log["to"]?.unsigned else { return nil }
            self.log = Log(of: of, from: from, to: to)
        }
        (self.adding, self.removing, self.seeking, puttingDeletes, removingDeletes) = (adding, removing, seeking, deletes, forget)
        self.rules.putting = rules
        self.rules.removing = gone
        self.rules.remembering = Dictionary(memories, uniquingKeysWith: { $1 })
        self.rules.records = RecordChange(putting: records)
        for key in goneRecords { self.rules.records.remove(key) }
        for edit in json["rules_state_edit"]?.array ?? [] {
            guard let key = edit[0].flatMap(RuleGroupRecord.Key.init), let prefix = edit[1]?.string, let kept = edit[2]?.unsigned else {
                return nil
            }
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
