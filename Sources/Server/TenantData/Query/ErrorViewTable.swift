import Documents
import JSONCoding
import LogCatalog
import LogEngine
import LogModel
import Logging
import LokiAPI
import ServerSupport

/// When users last looked at groups of errors (docs/format/rules.md#seen-errors). Changes must run
/// in ``DocumentStore/change(_:)``.
public struct ErrorViewTable: Sendable {
    private struct View: ChecksummedDocument {
        let service: String
        let fingerprint: String
        @OmitEmpty var variant = ""
        let seen: Timestamp

        init(_ key: ErrorKey, seen: Timestamp) {
            (service, fingerprint, self.seen) = (key.service, key.fingerprint, seen)
            variant = key.variant
        }

        var key: ErrorKey { ErrorKey(service: service, fingerprint: fingerprint, variant: variant) }
    }

    /// Of a tenant. Beyond it the oldest are forgotten, and what began before them is not new.
    private static let countMax = 2000

    private let table: DocumentTable<View>

    public init(store: DocumentStore, log: Logger) {
        table = DocumentTable(kind: .seenError, store: store, log: log)
    }

    public func all(of tenant: String) -> ErrorViews {
        let views = table.values(of: tenant)
        let oldest = views.count < Self.countMax ? nil : views.map(\.seen).min()
        return ErrorViews(
            Dictionary(views.map { ($0.key, $0.seen) }) { $1 }, forgottenBefore: oldest ?? .min)
    }

    /// Marks groups as seen, or as not seen. Blocks until the change is durable.
    public func set(
        _ keys: [ErrorKey], isSeen: Bool, at time: Timestamp, tenant: String
    ) throws(APIError) {
        let ids = Set(keys.map(\.recordID))
        let added = isSeen ? keys.map { View($0, seen: time) } : []
        let others = table.values(of: tenant).filter { !ids.contains($0.key.recordID) }
        let excess = max(0, others.count + (isSeen ? ids.count : 0) - Self.countMax)
        let oldest = others.sorted { $0.seen < $1.seen }.prefix(excess).map(\.key.recordID)
        let changed = Dictionary(added.map { (DocumentKey(tenant, $0.key.recordID), $0) }) { $1 }
        do throws(CatalogError) {
            try table.commit(changed, removing: ids.union(oldest).map { DocumentKey(tenant, $0) })
        } catch { throw APIError(503, error.message + "\n") }
    }
}
