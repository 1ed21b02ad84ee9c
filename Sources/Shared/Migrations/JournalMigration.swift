import LogModel

/// Converts the JSON of a shared catalog's entries and checkpoints to today's members
/// (docs/format/journal.md#upgrades). Levels 4 and 5 have them already.
public enum JournalMigration {
    private static let recordsLevel = 4

    /// The members of entries without a checksum.
    private static let firstMembers: Set = [
        "v", "id", "at", "what", "node", "seq", "begin", "end", "log", "add", "remove", "seek",
        "delete", "forget", "rules", "rules_gone", "rules_state", "close",
    ]

    /// Returns whether 0.2.0 can have written the entry. With any other member, it is damaged
    /// unless its checksum matches.
    public static func predatesChecksums(_ entry: JSONValue) -> Bool {
        entry["v"]?.integer == 1
            && entry.object?.allSatisfy { firstMembers.contains($0.name) } == true
    }

    public static func converted(entry: JSONValue, from level: Int) -> JSONValue {
        guard level < recordsLevel else { return entry }
        var entry = entry
        var records = retention(in: entry)
        if let begin = entry["begin"] { entry = entry.setting("begin", to: converted(node: begin)) }
        func extract(_ name: String, _ convert: (JSONValue) -> MigratedRecord?) -> [MigratedRecord]
        {
            let items = (entry[name]?.array ?? []).map { (stored: $0, record: convert($0)) }
            entry = entry.setting(name, to: .array(items.filter { $0.record == nil }.map(\.stored)))
            return items.compactMap(\.record)
        }
        records += extract("delete", MigratedRecord.init(request:))
        records += extract("rules_state", record(ofRuleState:))
        let removals = extract("rules_gone", record(ofRuleState:)) + records.filter(\.body.isEmpty)
        records.removeAll(where: \.body.isEmpty)
        // An entry removes before it puts.
        let gone = removals.map(\.key).filter { key in !records.contains { $0.key == key } }
        return entry.setting("records", to: .array(records.map(\.json)))
            .setting("records_gone", to: .array(gone))
    }

    /// Returns the lines that stand for a line of a checkpoint. The first line remains the first.
    public static func converted(line: JSONValue, from level: Int) -> [JSONValue] {
        guard level < recordsLevel else { return [line] }
        func lines(of records: [MigratedRecord]) -> [JSONValue] {
            records.filter { !$0.body.isEmpty }.map { .members([("record", $0.json)]) }
        }
        if let node = line["node"] { return [line.setting("node", to: converted(node: node))] }
        let record =
            line["delete"].flatMap(MigratedRecord.init(request:))
            ?? line["rules_state"].flatMap(Self.record(ofRuleState:))
        if let record { return lines(of: [record]) }
        return [line] + lines(of: retention(in: line))
    }

    private static func retention(in object: JSONValue) -> [MigratedRecord] {
        guard let history = object["lifecycle"]?["retention"]?.string else { return [] }
        return [MigratedRecord(retention: history)]
    }

    private static func record(ofRuleState state: JSONValue) -> MigratedRecord? {
        guard let name = state["name"]?.string, let namespace = state["namespace"]?.string,
            let tenant = state["tenant"]?.string
        else { return nil }
        return MigratedRecord(
            ruleState: name, namespace: namespace, tenant: tenant,
            body: state["body"]?.string ?? "")
    }

    /// Moves a node's abilities out of a description such as
    /// `host (0.7.0) records=redaction:1 rewrites=1 format=4`.
    private static func converted(node: JSONValue) -> JSONValue {
        let about = node["about"]?.string ?? ""
        var words = about.split(separator: " ", omittingEmptySubsequences: false).map(String.init)
        func takeLast(_ prefix: String) -> String? {
            guard let value = words.last?.rest(after: prefix) else { return nil }
            words.removeLast()
            return value
        }
        let format = takeLast("format=").flatMap { Int($0) } ?? 1
        var records = JSONValue.members([])
        if takeLast("rewrites=") != nil { records = records.setting("redaction", to: .number("1")) }
        for pair in takeLast("records=")?.split(separator: ",") ?? [] {
            let parts = pair.split(separator: ":").map(String.init)
            if parts.count == 2 { records = records.setting(parts[0], to: .number(parts[1])) }
        }
        return node.setting("about", to: .text(words.joined(separator: " ")))
            .setting("format", to: .number("\(format)"))
            .setting("records", to: records)
    }
}

extension MigratedRecord {
    fileprivate var key: JSONValue {
        .members([("kind", .text(kind)), ("tenant", .text(tenant)), ("id", .text(id))])
    }

    fileprivate var json: JSONValue {
        key.setting("version", to: .number("1"))
            .setting("must_understand", to: .boolean(mustUnderstand))
            .setting("body", to: .text(body))
    }
}
