import JSONCoding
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

/// The body of a `redaction` record (docs/format/rewrites.md).
private struct RedactionBody: Codable {
    let start: Timestamp
    let end: Timestamp
    let created: Timestamp
    let state: DeleteRecord.State
    let parent: String?
    let settings: String
}

extension CatalogRecord {
    fileprivate init(redaction: DeleteRecord) {
        let body = RedactionBody(
            start: redaction.start, end: redaction.end, created: redaction.created,
            state: redaction.state, parent: redaction.parent, settings: redaction.query)
        let key = Key(.redaction, tenant: redaction.tenant, id: redaction.id)
        self.init(key: key, body: JSONCoder.text(of: body))
    }
}

extension DeleteRecord {
    fileprivate init(redaction record: CatalogRecord) throws(CatalogError) {
        let body: RedactionBody
        do { body = try JSONCoder.decode(RedactionBody.self, from: record.body) } catch {
            throw CatalogError.needsRebuild("the record of redaction \(record.key.id) is invalid")
        }
        self.init(
            id: record.key.id, tenant: record.key.tenant, query: body.settings, start: body.start,
            end: body.end, created: body.created, state: body.state, kind: .redaction,
            parent: body.parent)
    }
}
