import LogCatalog
import LogModel
import LogRetention
import ObjectStores
import ServerConfig
import StoreTools

extension LoadedConfig {
    /// Returns the limits that a server would start with, given the records of its catalog.
    public func startingOverrides(with records: RuleState) throws -> Overrides {
        try startingOverrides(stored: VolumeSettings.all(in: records))
    }

    /// Returns the list of a server that starts now with this configuration and catalog. Blocks.
    ///
    /// - Parameter objects: read only if a size limit meets a rule that keeps streams forever.
    public func pendingDestruction(
        in catalog: CatalogState, records: RuleState, objects: any ObjectStore, clock: WallClock
    ) throws -> [PendingDestruction] {
        let overrides = try startingOverrides(with: records)
        let status = RetentionStatus(
            catalog, objects: objects, policy: overrides.retention,
            grace: config.retention.gracePeriod, clock: clock)
        return pendingDestruction(in: status, under: overrides)
    }

    /// Returns the pending requests and changed settings, with upper bounds of their lines.
    public func pendingDestruction(
        in status: RetentionStatus, under overrides: Overrides
    ) -> [PendingDestruction] {
        let segments = status.catalog.segments
        let requests = PendingDestruction.requests(
            status.catalog.deletes, in: segments, cancelPeriod: config.deletes.cancelPeriod)
        return (requests + status.pending).map {
            overrides.completing($0, in: segments, now: status.now)
        }
    }
}
