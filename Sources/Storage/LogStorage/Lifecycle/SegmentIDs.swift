import LogModel
import LogSegments
import ObjectStores

/// Gives out segment ids, each only after the store has a reservation for it. A catalog cannot
/// keep names unique: an older one may be put back. All calls block.
final class SegmentIDs: Sendable {
    private struct State {
        var next: UInt64 = 1
        var reserved: UInt64 = 0
    }

    /// The ids that a reservation holds in advance. A restart skips the unused ones.
    private static let spareCount: UInt64 = 1000

    private let objects: any ObjectStore
    private let state = Monitor(State())

    init(objects: any ObjectStore) {
        self.objects = objects
    }

    /// The last reservation of this process, or 0.
    var reserved: UInt64 { state.withLock { $0.reserved } }

    func skip(below id: UInt64) {
        state.withLock { $0.next = max($0.next, id) }
    }

    func reserve(through id: UInt64) throws(ObjectStoreError) {
        try state.withLock { (state) throws(ObjectStoreError) in
            if id <= state.reserved { return }
            try IDReservation.write(id, to: objects)
            state.reserved = id
        }
    }

    func take(_ count: Int) throws(ObjectStoreError) -> Range<UInt64> {
        let (ids, isReserved) = state.withLock { state in
            let ids = state.next..<state.next + UInt64(count)
            state.next = ids.upperBound
            return (ids, ids.isEmpty || ids.upperBound - 1 <= state.reserved)
        }
        if !isReserved { try reserve(through: ids.upperBound + Self.spareCount) }
        return ids
    }
}
