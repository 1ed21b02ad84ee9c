import LogCatalog
import LogModel
import LogRetention
import ObjectStores

extension PendingDestruction {
    /// Returns the list of a server that starts now with this catalog and policy. Blocks.
    ///
    /// - Parameter objects: read only if a size limit meets a rule that keeps some streams forever.
    public static func list(
        in catalog: CatalogState, objects: any ObjectStore, policy: RetentionPolicy, grace: Int64,
        cancelPeriod: Int64, clock: WallClock
    ) -> [PendingDestruction] {
        let status = RetentionStatus(
            catalog, objects: objects, policy: policy, grace: grace, clock: clock)
        return requests(catalog.deletes, in: catalog.segments, cancelPeriod: cancelPeriod)
            + status.pending
    }
}
