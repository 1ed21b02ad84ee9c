import LogCatalog
import LogModel
import ObjectStores
import TestSupport
import Testing

@testable import LogStorage

/// A journal with a gap knows what became of one segment of a shared object, and nothing of the other.
@Suite struct PartlyKnownObjectTests {
    @Test(arguments: [false, true]) func `a rebuild adopts the other segments of a shared object`(isRetired: Bool) async throws {
        let folder = TemporaryFolder()
        let store = try StoreTests.open(folder)
        for tenant in ["a", "b"] {
            var entries = EntryColumns()
            entries.append(time: 1, line: "of \(tenant)")
            try await store.append([StreamBatch(labels: StoreTests.labels(1), entries: entries)], tenant: tenant)
        }
        try store.close()
        var catalog = try SQLiteCatalog.read(path: folder.path + "/data/catalog.sqlite")
        let (known, forgotten) = (catalog.segments.inArrivalOrder[0], catalog.segments.inArrivalOrder[1])
        try #require(known.objectID == forgotten.objectID)
        catalog.segments = isRetired ? [] : [known]
        if isRetired { catalog.lifecycle.retired[known.id] = Retirement(known, .expired, at: 0) }
        let reconciler = try Reconciler(DiskStore(disk: SystemDisk(), root: folder.path + "/data"), after: catalog)
        #expect(try reconciler.reconcile(catalog, .rebuild(adoptsErased: false), now: 0).change.adding == [forgotten])
    }
}
