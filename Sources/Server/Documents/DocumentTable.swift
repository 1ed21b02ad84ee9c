import LogCatalog
import LogModel
import Logging
import Synchronization

/// A value that a ``DocumentTable`` stores as text.
public protocol Document: Sendable {
    init(id: String, stored text: String) throws
    var stored: String { get }
    /// The earliest version of its kind whose readers understand this value.
    var version: Int { get }
}

extension Document {
    public var version: Int { 1 }
}

/// Changes of several tables, which the ``DocumentStore`` makes atomically.
public struct DocumentBatch {
    var change = RuleChange()
    /// They bring the tables' memory up to date after the commit.
    var updates: [() -> Void] = []

    public init() {}
}

public struct DocumentKey: Hashable, Sendable {
    public var tenant: String
    public var id: String

    public init(_ tenant: String, _ id: String) {
        self.tenant = tenant
        self.id = id
    }
}

/// The documents of one kind, of all tenants (docs/format/records.md). Each is a record of the
/// catalog, which backups, moves and the nodes of a cluster share.
public final class DocumentTable<Value: Document>: Sendable {
    private struct Row {
        let text: String
        /// Nil: it is corrupt, or of a newer release.
        let value: Value?
    }

    private let kind: RecordKind
    private let store: DocumentStore
    private let log: Logger
    /// By tenant and ID.
    private let rows = Mutex<[String: [String: Row]]>([:])

    /// It is empty until the store's next reading.
    public init(kind: RecordKind, store: DocumentStore, log: Logger) {
        self.kind = kind
        self.store = store
        self.log = log
        store.subscribe { [weak self] in self?.update(from: $0) }
    }

    /// By ID; nil for a row that cannot be read.
    public func rows(of tenant: String) -> [String: Value?] {
        rows.withLock { $0[tenant] ?? [:] }.mapValues(\.value)
    }

    public func values(of tenant: String) -> [Value] { rows(of: tenant).values.compactMap(\.self) }

    public subscript(key: DocumentKey) -> Value? {
        rows.withLock { $0[key.tenant]?[key.id]?.value }
    }

    /// Of all tenants; nil for a row that cannot be read.
    public var all: [DocumentKey: Value?] {
        var all: [DocumentKey: Value?] = [:]
        for (tenant, rows) in rows.withLock({ $0 }) {
            for (id, row) in rows { all.updateValue(row.value, forKey: DocumentKey(tenant, id)) }
        }
        return all
    }

    /// Blocks until the change is durable. It must run in ``DocumentStore/exclusively(_:)``.
    ///
    /// - Parameter isConditional: fails with `changedConcurrently` if another node has changed one
    ///   of these rows since the last reading.
    public func commit(
        _ values: [DocumentKey: Value], removing removed: [DocumentKey] = [],
        isConditional: Bool = false
    ) throws(CatalogError) {
        var batch = DocumentBatch()
        stage(values, removing: removed, isConditional: isConditional, in: &batch)
        try store.commit(batch)
    }

    /// Adds the same change to a batch.
    public func stage(
        _ values: [DocumentKey: Value], removing removed: [DocumentKey] = [],
        isConditional: Bool = false, in batch: inout DocumentBatch
    ) {
        var changed = values.mapValues { Row(text: $0.stored, value: $0) }
        for key in removed where changed[key] == nil { changed[key] = Row(text: "", value: nil) }
        let before = rows.withLock { $0 }
        for (key, row) in changed {
            let name = CatalogRecord.Key(kind, tenant: key.tenant, id: key.id)
            batch.change.records.set(name, to: row.text, version: row.value?.version ?? 1)
            if isConditional {
                batch.change.expectingRecords[name] = before[key.tenant]?[key.id]?.text ?? ""
            }
        }
        batch.updates.append { [self, changed] in
            rows.withLock { rows in
                for (key, row) in changed {
                    rows[key.tenant, default: [:]][key.id] = row.text.isEmpty ? nil : row
                }
            }
        }
    }

    private func update(from state: RuleState) {
        let before = rows.withLock { $0 }
        var current: [String: [String: Row]] = [:]
        for (key, text) in state.bodies(of: kind) {
            let known = before[key.tenant]?[key.id]
            current[key.tenant, default: [:]][key.id] =
                known?.text == text ? known : parse(text, key)
        }
        rows.withLock { [current] in $0 = current }
    }

    private func parse(_ text: String, _ key: CatalogRecord.Key) -> Row {
        do {
            return Row(text: text, value: try Value(id: key.id, stored: text))
        } catch {
            log.error(
                "a row of the catalog is invalid, and has no effect",
                metadata: [
                    "tenant": "\(key.tenant)", "row": "\(key.kind)/\(key.id)", "error": "\(error)",
                ])
            return Row(text: text, value: nil)
        }
    }
}
