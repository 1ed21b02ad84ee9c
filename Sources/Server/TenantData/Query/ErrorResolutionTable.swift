import Documents
import JSONCoding
import LogCatalog
import LogEngine
import LogModel
import Logging
import LokiAPI

/// When users have resolved groups of errors (docs/format/rules.md#resolved-errors). Changes must
/// run in ``DocumentStore/change(_:)``.
public struct ErrorResolutionTable: Sendable {
    private struct Resolution: ChecksummedDocument {
        let service: String
        let fingerprint: String
        @OmitEmpty var variant = ""
        /// Exactly one of the two times is set.
        let resolved: Timestamp?
        let reopened: Timestamp?

        init(_ key: ErrorKey, _ mark: ErrorResolutions.Mark) {
            resolved = mark.isResolved ? mark.time : nil
            reopened = mark.isResolved ? nil : mark.time
            (service, fingerprint) = (key.service, key.fingerprint)
            variant = key.variant
        }

        var key: ErrorKey { ErrorKey(service: service, fingerprint: fingerprint, variant: variant) }
        var id: String { key.recordID }

        var mark: ErrorResolutions.Mark {
            ErrorResolutions.Mark(time: resolved ?? reopened ?? 0, isResolved: resolved != nil)
        }
    }

    /// Of a tenant, in each table; beyond it the oldest are forgotten.
    private static let countMax = 2000

    private let fingerprints: DocumentTable<Resolution>
    /// A kind of its own, because 0.6.0 would resolve the whole fingerprint.
    private let variants: DocumentTable<Resolution>

    public init(store: DocumentStore, log: Logger) {
        fingerprints = DocumentTable(kind: .resolvedError, store: store, log: log)
        variants = DocumentTable(kind: .resolvedVariant, store: store, log: log)
    }

    public func all(of tenant: String) -> ErrorResolutions {
        let all = fingerprints.values(of: tenant) + variants.values(of: tenant)
        return ErrorResolutions(Dictionary(all.map { ($0.key, $0.mark) }) { $1 })
    }

    /// Resolves or reopens groups. Blocks until the change is durable.
    public func set(
        _ keys: [ErrorKey], isResolved: Bool, at time: Timestamp, tenant: String
    ) throws(APIError) {
        var changed = all(of: tenant)
        changed.set(keys, isResolved: isResolved, at: time)
        let all = changed.marks.map { Resolution($0, $1) }
        do throws(CatalogError) {
            try store(all.filter { !$0.key.variant.isEmpty }, in: variants, tenant: tenant)
            try store(all.filter { $0.key.variant.isEmpty }, in: fingerprints, tenant: tenant)
        } catch { throw APIError(503, error.message + "\n") }
    }

    /// Commits what differs from the table.
    private func store(
        _ resolutions: [Resolution], in table: DocumentTable<Resolution>, tenant: String
    ) throws(CatalogError) {
        var unwanted = table.rows(of: tenant).compactMapValues { $0?.mark }
        var changed: [DocumentKey: Resolution] = [:]
        let latest = resolutions.sorted { $0.mark.time > $1.mark.time }.prefix(Self.countMax)
        for resolution in latest {
            let stored = unwanted.removeValue(forKey: resolution.id)
            if stored != resolution.mark {
                changed[DocumentKey(tenant, resolution.id)] = resolution
            }
        }
        try table.commit(changed, removing: unwanted.keys.map { DocumentKey(tenant, $0) })
    }
}
