import CShims
import Glibc
import LogCatalog
import LogModel
import Migrations

/// A state written down: gzip of lines of JSON, the first about the whole, then one for each thing it has.
enum Checkpoint {
    static let prefix = "catalog/checkpoints/"
    private static let suffix = ".json.gz"
    /// The text of one gzip member.
    private static let memberBytes = 4 << 20
    private static let lineBytesMax = 1 << 30

    static func name(_ number: UInt64) -> String { prefix + BucketJournal.digits(number) + suffix }

    static func number(ofName name: String) -> UInt64? {
        name.hasPrefix(prefix) && name.hasSuffix(suffix) ? UInt64(name.dropFirst(prefix.count).dropLast(suffix.count)) : nil
    }

    static func encode(_ state: JournalState) throws(CatalogError) -> [UInt8] {
        let rows = CatalogRows(
            requests: Array(state.deletes.values), retention: state.lifecycle.retention,
            records: RecordChange(putting: state.records.values)
        ).encoded()
        var head = JSONMembers()
        head.set("v", state.format.rawValue)
        head.set("number", state.number)
        head.set("next_node", state.nextNode)
        head.set("log", state.log)
        head.set("segments", state.segments.count)
        head.set("sought", state.sought.sorted().map { .number("\($0)") })
        if state.isClosed { head.set("closed", .boolean(true)) }
        if state.purgeBefore > 0 { head.set("purge_before", state.purgeBefore) }
        head.set("epoch", state.epoch)
        head.set("last_entry", state.lastEntry)
        head.set("lifecycle", LifecycleChange(copying: state.lifecycle).json)
        let ended = state.lifecycle.endedWALs.sorted { $0.key < $1.key }
        head.set("ended_wals", ended.map { .array([.number("\($0.key)"), .number("\($0.value)")]) })
        var (text, packed) = (head.value.text + "\n", [UInt8]())
        func line(_ kind: String, _ value: JSONValue) { text += JSONValue.members([(kind, value)]).text + "\n" }
        for (number, node) in state.nodes.sorted(by: { $0.key < $1.key }) {
            line("node", JSONValue(record: ["node": number], node, node.abilities))
        }
        for record in rows.requests.sorted(by: { $0.id < $1.id }) { line("delete", JSONValue(record: record)) }
        for record in state.rules.groups { line("rules", JSONValue(record: record)) }
        for record in StoredRuleState.sorted(state.memories) { line("rules_state", JSONValue(record: record)) }
        for record in rows.records.sorted { line("record", JSONValue(record: record)) }
        for record in state.segments {
            if text.utf8.count >= memberBytes { packed += try gzip(exchange(&text, with: "")) }
            line("segment", record.json)
        }
        return packed + (try gzip(text))
    }

    static func gzip(_ text: String) throws(CatalogError) -> [UInt8] {
        var out: UnsafeMutablePointer<UInt8>?
        var count = 0
        let bytes = Array(text.utf8)
        guard bytes.withUnsafeBytes({ shim_gzip($0.baseAddress, $0.count, 6, &out, &count) }) == 0 else {
            throw CatalogError(.unavailable, "out of memory for a catalog checkpoint")
        }
        defer { free(out) }
        return Array(UnsafeBufferPointer(start: out, count: count))
    }

    static func decode(_ packed: [UInt8], _ name: String) throws(CatalogError) -> JournalState {
        var (head, state) = (JSONValue?.none, JournalState())
        var stored = CatalogRows()
        var isUnderstood = true
        var level: Int?
        let isIntact = forEachLine(of: packed) { line in
            level = level ?? line["v"]?.integer.map(Int.init)
            for json in JournalMigration.converted(line: line, from: level ?? .max) {
                do { if head == nil { head = json } else { try take(json, into: &state, &stored) } } catch { isUnderstood = false }
            }
        }
        let damaged = CatalogError.needsRebuild("\(name) is corrupt")
        guard isIntact, let head, let number = head["number"]?.unsigned, let next = head["next_node"]?.unsigned,
            let log = head["log"]?.unsigned,
            let sought = head.list("sought", \.unsigned)
        else { throw damaged }
        guard let format = head["v"]?.integer.flatMap({ FormatLevel(rawValue: Int($0)) }) else {
            throw CatalogError(.incompatible, "\(name) has a newer format version: upgrade sigyn")
        }
        guard isUnderstood, name == Self.name(number), let lifecycle = LifecycleChange(head["lifecycle"] ?? .null) else { throw damaged }
        state.lifecycle.apply(lifecycle)
        for pair in head["ended_wals"]?.array ?? [] {
            guard let node = pair[0]?.unsigned, let last = pair[1]?.unsigned else { throw damaged }
            state.lifecycle.endedWALs[node] = last
        }
        (state.format, state.epoch, state.lastEntry) = (format, head["epoch"]?.unsigned ?? 0, head["last_entry"]?.unsigned ?? 0)
        state.log = log
        state.purgeBefore = min(number, head["purge_before"]?.unsigned ?? 0)
        (state.number, state.nextNode, state.sought, state.isClosed) = (number, next, Set(sought), head["closed"] == .boolean(true))
        guard head["segments"]?.integer == Int64(state.segments.count) else { throw damaged }
        let rows = try stored.decoded()
        state.deletes = Dictionary(rows.requests.map { ($0.id, $0) }) { $1 }
        (state.lifecycle.retention, state.records) = (rows.retention, rows.records.putting)
        return state
    }

    /// Unpacks and parses one line at a time. Returns false if the file is corrupt.
    private static func forEachLine(of packed: [UInt8], _ body: (JSONValue) -> Void) -> Bool {
        let unpacker = Unpacker(.gzip)
        var (line, isValid) = ([UInt8](), true)
        func endLine() {
            defer { line.removeAll(keepingCapacity: true) }
            do { if !line.isEmpty { body(try JSONValue(parsing: line)) } } catch { isValid = false }
        }
        do {
            let isComplete = try packed.withUnsafeBytes { bytes in
                try unpacker.take(bytes) { part in
                    var rest = part[...]
                    while let end = rest.firstIndex(of: 0x0A) {
                        line += UnsafeRawBufferPointer(rebasing: rest[..<end])
                        endLine()
                        rest = rest[(end + 1)...]
                    }
                    line += rest
                    return line.count <= lineBytesMax
                }
            }
            try unpacker.end()
            endLine()
            return isComplete && isValid
        } catch { return false }
    }

    private static func take(_ json: JSONValue, into state: inout JournalState, _ rows: inout CatalogRows) throws {
        if let record = json["segment"].flatMap(SegmentRecord.init) {
            state.segments.insert(record)
        } else if let record = try json["delete"]?.record(DeleteRecord.self) {
            rows.requests.append(record)
        } else if let record = try json["record"]?.record(CatalogRecord.self) {
            rows.records.put(record)
        } else if let record = try json["rules"]?.record(RuleGroupRecord.self) {
            state.groups[record.key] = record
        } else if let record = try json["rules_state"]?.record(StoredRuleState.self) {
            state.memories[record.key] = record.body
        } else if let stored = json["node"], let number = stored["node"]?.unsigned {
            var node = try stored.record(JournalState.Node.self)
            node.abilities = try stored.record(NodeAbilities.self)
            state.nodes[number] = node
        } else {
            throw FormatError(.invalid("unknown or invalid line"), at: 0)
        }
    }
}
