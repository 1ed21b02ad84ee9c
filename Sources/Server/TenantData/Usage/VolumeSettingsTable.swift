import Documents
import LogCatalog
import LogModel
import Logging
import LokiAPI
import ServerConfig

extension VolumeSettings: Document {}

/// Stores the tenants' ``VolumeSettings``, and keeps the ``TenantTable`` up to date with them.
public struct VolumeSettingsTable: Sendable {
    private let table: DocumentTable<VolumeSettings>
    private let tenants: TenantTable

    /// - Parameter records: the catalog at the start.
    public init(store: DocumentStore, records: RuleState, tenants: TenantTable, log: Logger) {
        table = DocumentTable(kind: .volumeSettings, store: store, log: log)
        self.tenants = tenants
        tenants.setStored(VolumeSettings.all(in: records))
        store.subscribe { tenants.setStored(VolumeSettings.all(in: $0)) }
    }

    public func settings(of tenant: String) -> VolumeSettings {
        table.rows(of: tenant)[VolumeSettings.recordID].map { $0 ?? .keepingAll }
            ?? VolumeSettings()
    }

    public func isUnreadable(_ tenant: String) -> Bool {
        table.rows(of: tenant).values.contains { $0 == nil }
    }

    /// Blocks until the change is durable. It must run in ``DocumentStore/change(_:)``.
    public func set(_ settings: VolumeSettings, of tenant: String) throws(APIError) {
        let key = DocumentKey(tenant, VolumeSettings.recordID)
        let changed = settings == VolumeSettings() ? [:] : [key: settings]
        do throws(CatalogError) {
            try table.commit(changed, removing: [key], isConditional: true)
        } catch {
            let isConflict = error.message == CatalogError.changedConcurrently.message
            throw isConflict
                ? APIError(
                    409, "cannot save the settings: they have changed meanwhile: try again\n")
                : APIError(503, error.message + "\n")
        }
        let all = table.all.map { ($0.key.tenant, $0.value ?? .keepingAll) }
        tenants.setStored(Dictionary(all) { $1 })
    }
}
