import LogCatalog
import LogModel
import LogSegments
import LogWAL
import ObjectStores

/// Fails the queries and failovers that would omit entries, because the catalog was rolled back past changes that this node has never read. All
/// calls block.
struct RollbackCheck: Sendable {
    /// A merge may be committed before a flush with lower segment ids, so a listing begins this many ids early.
    private static let idMargin: UInt64 = 500

    private let catalog: CatalogWriter
    private let following: Following
    private let walObjects: any ObjectStore
    private let watch: RollbackWatch?
    private let comparisons: CatalogReadings

    init(catalog: CatalogWriter, following: Following, neighbours: Neighbours) {
        (self.catalog, self.following, walObjects, watch) = (
            catalog, following, neighbours.logs, neighbours.rollbackWatch
        )
        comparisons = CatalogReadings {
            [watch = neighbours.rollbackWatch] () throws(StorageError) in
            // A node may have joined since the query's reading.
            try following.follow()
            guard watch?.isInDoubt(nextNode: catalog.state.withLock { $0.cluster.nextNode }) == true
            else { return }
            try Self.verify(catalog)
            try following.follow()
        }
    }

    /// Throws if the catalog, which a query has just read, lacks a node. It usually makes no request.
    func verifyMembership() throws(StorageError) {
        if watch?.isInDoubt(nextNode: catalog.state.withLock { $0.cluster.nextNode }) == true {
            try comparisons.read()
        }
    }

    /// Throws if the catalog lacks a flush of a peer that does not respond. Its WAL does not show that: the flushed objects are deleted.
    func verifyFlushes(ofSilent peer: OtherServer) throws(StorageError) {
        guard Safeguard.rollbackDetection.isEnabled, !peer.isFenced,
            let last = try lastUncommittedFlush(of: peer)
        else { return }
        // In this order, a flush in progress either still has its WAL objects or is in the catalog.
        let wal = BucketLog(objects: walObjects, node: peer.node)
        do {
            if try wal.numbers(behind: peer.flushedLog).contains(where: {
                try $0 <= last && wal.holdsRecords($0)
            }) {
                return
            }
        } catch { throw StorageError(wrapping: error) }
        if try following.refreshed(peer: peer.node) == peer { try reportLostFlush(of: peer.node) }
    }

    /// Always throws, and stops this node's work if the bucket confirms the rollback.
    func reportLostFlush(of node: UInt64) throws(StorageError) {
        watch?.requestComparison()
        try Self.verify(catalog)
        let error = CatalogError.needsRebuild(
            "the shared catalog lacks a flush of node \(node): it was restored or replaced")
        throw StorageError(.unavailable, error.message)
    }

    /// The query that finds a rollback gets the same error as later ones, which fail for the store's fault.
    private static func verify(_ catalog: CatalogWriter) throws(StorageError) {
        do throws(StorageError) { try catalog.verifyOwnership() } catch {
            throw StorageError(.unavailable, error.message)
        }
    }

    /// Returns the highest WAL position of the peer's segments that are ahead of the catalog, or nil.
    private func lastUncommittedFlush(of peer: OtherServer) throws(StorageError) -> UInt64? {
        let ids = peer.node * OtherServer.segmentsMax..<(peer.node + 1) * OtherServer.segmentsMax
        let (index, retired) = catalog.state.withLock {
            ($0.segments.index, $0.segments.lifecycle.retired)
        }
        let start =
            max(index.highestID(in: ids) ?? 0, ids.lowerBound + Self.idMargin) - Self.idMargin
        let names: [String]
        do throws(ObjectStoreError) {
            names = try catalog.objects.list(
                "segments/", after: SegmentRecord.objectName(start),
                through: SegmentRecord.objectName(ids.upperBound - 1))
        } catch {
            throw StorageError(
                .unavailable, "cannot list the segments of node \(peer.node): \(error.message)")
        }
        var unknown = Set(
            names.compactMap(SegmentRecord.id(ofObject:)).filter {
                !index.contains(id: $0) && retired[$0] == nil
            })
        unknown.subtract(index.segments(inObjects: unknown).map(\.objectID))
        let origins = try StoredObject.read(unknown, from: catalog.objects).flatMap(\.segments)
            .compactMap(\.origin)
        // The recovery of another node's WAL records that node's position, and no length.
        return origins.filter { $0.parts.isEmpty && $0.logBytes > 0 && $0.log > peer.flushedLog }
            .map(\.log).max()
    }
}
