import LogCatalog
import LogModel
import LogStorage
import ServerConfig
import SharedCatalog
import StoreTools

extension StoreAdmin {
    /// Returns the catalog as ``activate(warn:)`` leaves it.
    public func catalogWithNewGracePeriods() throws -> CatalogState {
        var plan = RestorePlan(try catalog(), walFiles: [])
        plan.restartGracePeriods(now: clock.now())
        return plan.catalog
    }

    /// Nobody expected a copy's pending requests to run, so they can be cancelled again.
    public func restartGracePeriods() throws {
        var change = CatalogChange()
        change.restartGracePeriods(of: try catalog(), now: clock.now())
        if !change.isEmpty { try commit(change) }
    }

    /// Makes a copy an active store for good. Servers may be running.
    ///
    /// - Parameter warn: receives the reason if the original's last revocations cannot be read.
    public func activate(warn: (String) -> Void) throws {
        try restartGracePeriods()
        let rules = try records()
        var removal = RuleChange()
        if let original = try Original(in: rules) {
            let probe = OriginalProbe(original, config: config, clock: clock)
            do { removal.records = try probe.accessChange(of: rules).records } catch {
                warn("cannot take the original's last revocations: \(error)")
            }
        }
        removal.records.remove(Original.key)
        removal.records.remove(PassiveCopy.key)
        if let shared { return try shared.commit(removal).get() }
        let catalog = try SQLiteCatalog(directory: config.storage.directory)
        defer { catalog.close() }
        try catalog.commit(removal).get()
    }
}

extension SingleNodeStore {
    /// Throws if a passive copy is given another prefix, such as that of its original, which it
    /// would take over.
    func verifyPlaceOfPassiveCopy() throws(CatalogError) {
        let own: String? = try CatalogError.wrapping {
            guard !location.isEmpty, try previousPlace() != nil else { return nil }
            return try SQLiteCatalog.readRules(path: catalogPath).storeOfPassiveCopy
        }
        guard let own, own != location else { return }
        let remedy = own.isEmpty ? "remove storage.store" : "set `storage.store: \(own)`"
        throw CatalogError(
            .incompatible,
            "\(directory) is a passive copy, and must not use \(location): \(remedy)")
    }
}
