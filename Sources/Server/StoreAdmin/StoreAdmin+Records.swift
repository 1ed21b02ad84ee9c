import LogCatalog
import LogModel
import ServerConfig
import SharedCatalog

extension StoreAdmin {
    public func records() throws -> RuleState {
        try shared?.rules()
            ?? SQLiteCatalog.readRules(path: config.storage.directory + "/catalog.sqlite")
    }

    /// Stores one record beside running servers. A single node's bucket is not needed for it.
    public static func store(_ record: CatalogRecord, in config: Config) throws {
        var change = RuleChange()
        change.records.put(record)
        try store(change, in: config)
    }

    static func store(_ change: RuleChange, in config: Config) throws {
        guard config.catalog.store.isEmpty else {
            let catalog = try SharedStore(config, clock: .system).existingCatalog()
            return try catalog.commit(change).get()
        }
        let path = config.storage.directory + "/catalog.sqlite"
        guard let found = try SQLiteCatalog.readIfPresent(path: path) else {
            let remedy = "start the server first, pass its --config, and run as root or its user"
            throw CatalogError(.incompatible, "cannot find \(path): \(remedy)")
        }
        // Opening it for writing would migrate it under a running server of an earlier release.
        guard found.format >= .current else {
            let problem = "the catalog still has the format of an earlier release"
            throw CatalogError(.incompatible, "\(problem): restart the server first")
        }
        let catalog = try SQLiteCatalog(path: path)
        defer { catalog.close() }
        try catalog.commit(change).get()
    }
}
