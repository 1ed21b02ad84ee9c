import LogCatalog
import ObjectStores

/// Reads those of some segments that share objects in a bucket with a few large requests, and serves their reads for as long as it lives.
/// What the current budget has no memory for is read segment by segment.
public struct SharedObjectPrefetch {
    /// A prefetch serves reads only while its object stays open.
    private let held: [(object: SegmentObject, prefetches: [Prefetch?])]

    public init(_ segments: [LiveSegment]) {
        let shared = segments.filter { $0.isRemote && $0.record.place != nil }
        held = Dictionary(grouping: shared, by: \.record.objectID).sorted { $0.key < $1.key }.map { _, segments in
            let object = segments[0].object
            return (object, object.prefetch(segments.map(\.record.range), caches: false))
        }
    }
}
