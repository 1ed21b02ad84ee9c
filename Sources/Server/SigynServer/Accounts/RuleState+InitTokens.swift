import LogCatalog
import Migrations

extension RuleState {
    /// The change that carries out ``InitTokenMigration``; empty if no token needs an owner.
    var initTokenChange: RuleChange {
        let credentials = bodies(of: .credential)
        var change = RuleChange()
        for (key, body) in credentials {
            let owned = InitTokenMigration.converted(id: key.id) {
                credentials[CatalogRecord.Key(.credential, tenant: "", id: $0)]
            }
            guard let owned else { continue }
            change.records.set(key, to: owned, version: InitTokenMigration.version)
            change.expectingRecords[key] = body
        }
        return change
    }
}
