import LogCatalog
import LogModel
import LogSegments
import LogStorage
import LogWAL
import ObjectStores

/// Compares the nodes and WAL positions of a shared catalog with the bucket. All calls block.
public struct ClusterSurvey {
    public let reconciler: Reconciler
    /// The numbers of each node's WAL objects, ascending.
    private var wals: [UInt64: [UInt64]] = [:]

    /// Lists the segments, then the WAL objects. In this order, the WAL of a listed segment is absent only if its flush was committed.
    ///
    /// - Parameter skipsFlushedWALs: lists only what ``rollback(of:)`` needs, and so none of the delete markers of a versioned bucket.
    public init(_ objects: any ObjectStore, after earlier: CatalogState, skipsFlushedWALs: Bool = false) throws(StorageError) {
        reconciler = try Reconciler(objects, after: earlier)
        var ranges = [(prefix: "wal/", after: "")]
        if skipsFlushedWALs {
            ranges[0].after = BucketLog(objects: objects, node: earlier.nextNode).folder
            for peer in earlier.others where !peer.keepsLog {
                let wal = BucketLog(objects: objects, node: peer.node)
                ranges.append((wal.folder, wal.name(peer.flushedLog)))
            }
        }
        do {
            let names = try OwnThread.map(ranges, threads: 32) { range throws(ObjectStoreError) in
                try objects.list(range.prefix, after: range.after)
            }
            for (node, number) in names.joined().sorted().compactMap(BucketLog.parse) { wals[node, default: []].append(number) }
        } catch { throw StorageError(.unavailable, "cannot list the WAL objects: \(error)") }
    }

    public var diskWALs: DiskWALMarkers { reconciler.listing.diskWALs }

    public var isEmpty: Bool { wals.isEmpty && reconciler.listed.isEmpty && diskWALs.open.isEmpty }

    public var highestNode: UInt64 {
        let highestID = max(reconciler.listed.max() ?? 0, reconciler.listing.highestReserved)
        return max(wals.keys.max() ?? 0, diskWALs.nodes.max() ?? 0, OtherServer.node(ofSegment: highestID))
    }

    /// Returns the evidence that the catalog lacks commits, or nil.
    ///
    /// - Parameter catalog: as read after the listing.
    public func rollback(of catalog: CatalogState) throws(StorageError) -> String? {
        if highestNode >= catalog.nextNode { return "it does not know node \(highestNode), which has written to the bucket" }
        let peers = Dictionary(catalog.others.filter { !$0.keepsLog }.map { ($0.node, $0.flushedLog) }) { $1 }
        let nextWAL = { (node: UInt64, flushed: UInt64) in wals[node]?.first { $0 > flushed } }
        // After the recovery of a WAL only its seal is left. A gap before other records is damage, which must not prevent a start.
        let hasSealAfterGap: Bool
        do {
            hasSealAfterGap = try peers.contains { node, flushed in
                guard let next = nextWAL(node, flushed), next > flushed + 1 else { return false }
                return try !BucketLog(objects: reconciler.objects, node: node).holdsRecords(next)
            }
        } catch { throw StorageError(wrapping: error) }
        let missing = reconciler.missing(catalog)
        let uncommitted = reconciler.unknownObjects(catalog).filter { !catalog.hasEnded(OtherServer.node(ofSegment: $0)) }
        for segment in try StoredObject.read(uncommitted, from: reconciler.objects).flatMap(\.segments) {
            guard let origin = segment.origin else { continue }
            let node = OtherServer.node(ofSegment: segment.record.id)
            // The recovery of a dead node's WAL records that node's position, and no length.
            let isRecovery = origin.parts.isEmpty && origin.logBytes == 0
            let isAhead = !isRecovery && peers[node].map { origin.log > $0 && nextWAL(node, $0) != $0 + 1 } == true
            let hasLostPart = origin.parts.contains { part in
                !catalog.segments.contains(id: part) && catalog.lifecycle.retired[part] == nil
                    && !catalog.hasEnded(OtherServer.node(ofSegment: part))
            }
            // A merge that lost a race has removed parts, too; but then a named segment has taken their place.
            let isUnexplained =
                hasLostPart && catalog.format >= .lifecycle
                && !catalog.segments.contains { $0.order <= origin.order && !$0.isFlushed && $0.extent.overlaps(segment.record.extent) }
            if (isRecovery && hasSealAfterGap) || isAhead || isUnexplained || origin.ancestors.contains(where: missing.contains(id:)) {
                return "it lacks \(segment.record.objectName), whose sources are already deleted"
            }
        }
        return nil
    }

    /// Returns, for each node with WAL records that the catalog does not know to be flushed, the position before the first of them.
    public func unflushedWALs(_ catalog: CatalogState) throws(StorageError) -> [UInt64: UInt64] {
        var positions: [UInt64: UInt64] = [:]
        for (node, numbers) in wals {
            let flushed = catalog.others.first { $0.node == node }?.flushedLog ?? catalog.lifecycle.endedWALs[node] ?? 0
            let wal = BucketLog(objects: reconciler.objects, node: node)
            do { positions[node] = try numbers.first { try $0 > flushed && wal.holdsRecords($0) }.map { $0 - 1 } } catch {
                throw StorageError(wrapping: error)
            }
        }
        return positions
    }

    /// Returns the ended nodes that still have WAL records, of which the catalog does not say whether they are flushed.
    public func unaccountedWALs(_ catalog: CatalogState) throws(StorageError) -> [UInt64] {
        try unflushedWALs(catalog).keys.filter { node in node < catalog.nextNode && !catalog.others.contains { $0.node == node } }.sorted()
    }
}
