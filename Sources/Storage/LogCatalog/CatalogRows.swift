import LogModel

/// The parts of a catalog, or of a change, whose stored form differs from that in memory.
///
/// In memory, redactions are among the requests and the retention history is in the lifecycle,
/// because both change together with segments. In storage they are records.
public struct CatalogRows: Equatable, Sendable {
    public var requests: [DeleteRecord]
    public var retention: String?
    public var records: RecordChange

    public init(
        requests: [DeleteRecord] = [], retention: String? = nil,
        records: RecordChange = RecordChange()
    ) {
        self.requests = requests
        self.retention = retention
        self.records = records
    }

    /// Returns the form to store.
    public func encoded() -> CatalogRows {
        var stored = self
        stored.requests.removeAll { $0.kind == .redaction }
        for request in requests where request.kind == .redaction {
            stored.records.put(CatalogRecord(redaction: request))
        }
        if let history = stored.retention.take() {
            stored.records.set(.init(.retentionHistory, tenant: "", id: ""), to: history)
        }
        return stored
    }

    /// Returns the in-memory form of stored rows.
    ///
    /// - Throws: `.incompatible` for a record that must be understood, and is not.
    public func decoded() throws(CatalogError) -> CatalogRows {
        var rows = CatalogRows(requests: requests)
        for key in records.removing { rows.records.remove(key) }
        for record in records.sorted {
            switch record.understoodKind {
            case .redaction: rows.requests.append(try DeleteRecord(redaction: record))
            case .retentionHistory: rows.retention = record.body
            case nil where record.mustUnderstand:
                throw CatalogError(
                    .incompatible,
                    "the catalog has \(record.summary), which this release cannot read "
                        + "and must not ignore: use a newer sigyn")
            default: rows.records.put(record)
            }
        }
        return rows
    }
}

extension CatalogRecord {
    fileprivate init(redaction: DeleteRecord) {
        var json = JSONMembers()
        json.set("start", redaction.start)
        json.set("end", redaction.end)
        json.set("created", redaction.created)
        json.set("state", redaction.state.rawValue)
        if let parent = redaction.parent { json.set("parent", .text(parent)) }
        json.set("settings", .text(redaction.query))
        let key = Key(.redaction, tenant: redaction.tenant, id: redaction.id)
        self.init(key: key, body: json.value.text)
    }
}

extension DeleteRecord {
    fileprivate init(redaction record: CatalogRecord) throws(CatalogError) {
        let invalid = CatalogError.needsRebuild(
            "the record of redaction \(record.key.id) is invalid")
        let json: JSONValue
        do { json = try JSONValue(parsing: record.body) } catch { throw invalid }
        guard let start = json["start"]?.integer,
            let end = json["end"]?.integer,
            let created = json["created"]?.integer,
            let state = json["state"]?.integer.flatMap({ State(rawValue: Int($0)) }),
            let settings = json["settings"]?.string
        else { throw invalid }
        self.init(
            id: record.key.id, tenant: record.key.tenant, query: settings, start: start, end: end,
            created: created, state: state, kind: .redaction, parent: json["parent"]?.string)
    }
}
