import LogCatalog
import LogModel

@testable import LogSegments
@testable import LogStorage

extension LogStore {
    /// In arrival order.
    var liveSegments: [LiveSegment] {
        state.withLock { $0.segments.index.inArrivalOrder }.map { LiveSegment($0, in: catalog.segmentObjects) }
    }
}
