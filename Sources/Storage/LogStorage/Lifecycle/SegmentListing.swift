import LogCatalog
import LogModel
import LogSegments
import ObjectStores

/// The segment objects of a store at one time.
public struct SegmentListing: Sendable {
    /// So many names are listed with consecutive requests; S3 returns 1,000 with each.
    private static let partNames = 2000

    let ids: Set<UInt64>
    /// The names below `ids/`.
    private let markers: Set<String>
    /// The catalog as read before the listing; what it names had been written by then.
    let earlier: SegmentIndex

    public init(_ objects: any ObjectStore, after earlier: CatalogState) throws(StorageError) {
        self.earlier = earlier.segments
        let isLocal = objects is DiskStore || (objects as? SegmentStore)?.isLocal == true
        let known = isLocal ? [] : earlier.segments.lazy.filter { $0.objectID == $0.id }.map(\.id).sorted()
        let step = max(Self.partNames, known.count / 64)
        let ends = stride(from: step, to: known.count, by: step).map { SegmentRecord.objectName(known[$0]) }
        let parts = Array(zip([""] + ends, ends + [String?.none]))
        let markerListing = OwnThread.Job { () throws(ObjectStoreError) in try objects.list(IDReservation.prefix) }
        do {
            let found = try OwnThread.map(parts, threads: 32) { start, end throws(ObjectStoreError) in
                try objects.list("segments/", after: start, through: end).compactMap(SegmentRecord.id(ofObject:))
            }
            ids = Set(found.joined())
        } catch { throw StorageError(.unavailable, "cannot list the segments: \(error)") }
        do { markers = Set(try markerListing.wait()) } catch {
            throw StorageError(.unavailable, "cannot list \(IDReservation.prefix): \(error)")
        }
    }

    /// The highest id that any process has reserved, or 0.
    public var highestReserved: UInt64 { IDReservation.ids(among: Array(markers)).last ?? 0 }

    public var diskWALs: DiskWALMarkers { DiskWALMarkers(among: markers) }

    public func isCancelled(_ request: DeleteRecord) -> Bool { request.state == .received && markers.contains(request.cancellationName) }
}
