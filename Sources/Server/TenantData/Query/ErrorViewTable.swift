import Documents
import LogCatalog
import LogEngine
import LogModel
import Logging
import LokiAPI
import ServerSupport

/// When users last looked at groups of errors (docs/format/rules.md#seen-errors). Changes must run
/// in ``DocumentStore/change(_:)``.
public struct ErrorViewTable: Sendable {
    private struct View: Document {
        let key: ErrorKey
        let time: Timestamp

        init(_ key: ErrorKey, time: Timestamp) {
            self.key = key
            self.time = time
        }

        init(id: String, stored text: String) throws(FormatError) {
            let json = try JSONValue(checksummed: text, version: 1)
            guard let time = json["seen"]?.integer else {
                throw FormatError(.invalid("a member is missing"), at: 0)
            }
            self.init(try ErrorKey(stored: json), time: time)
        }

        var stored: String {
            var json = key.storedMembers
            json.set("seen", time)
            return String(decoding: ChecksummedJSON.encode(json.value), as: UTF8.self)
        }
    }

    /// Of a tenant. Beyond it the oldest are forgotten, and what began before them is not new.
    private static let countMax = 2000

    private let table: DocumentTable<View>

    public init(store: DocumentStore, log: Logger) {
        table = DocumentTable(kind: .seenError, store: store, log: log)
    }

    public func all(of tenant: String) -> ErrorViews {
        let views = table.values(of: tenant)
        let oldest = views.count < Self.countMax ? nil : views.map(\.time).min()
        return ErrorViews(
            Dictionary(views.map { ($0.key, $0.time) }) { $1 }, forgottenBefore: oldest ?? .min)
    }

    /// Marks groups as seen, or as not seen. Blocks until the change is durable.
    public func set(
        _ keys: [ErrorKey], isSeen: Bool, at time: Timestamp, tenant: String
    ) throws(APIError) {
        let ids = Set(keys.map(\.recordID))
        let added = isSeen ? keys.map { View($0, time: time) } : []
        let others = table.values(of: tenant).filter { !ids.contains($0.key.recordID) }
        let excess = max(0, others.count + (isSeen ? ids.count : 0) - Self.countMax)
        let oldest = others.sorted { $0.time < $1.time }.prefix(excess).map(\.key.recordID)
        let changed = Dictionary(added.map { (DocumentKey(tenant, $0.key.recordID), $0) }) { $1 }
        do throws(CatalogError) {
            try table.commit(changed, removing: ids.union(oldest).map { DocumentKey(tenant, $0) })
        } catch { throw APIError(503, error.message + "\n") }
    }
}
