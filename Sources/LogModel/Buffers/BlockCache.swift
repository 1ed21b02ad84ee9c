import Synchronization

/// Checked and unpacked pieces of segments in memory: what a dashboard asks for again need not be read and unpacked again.
///
/// Segments never change, so nothing is ever out of date. What was used since the hand last came by is passed over once (CLOCK; Corbató,
/// "A paging experiment with the Multics system", 1968): a query over a year takes the place of what nobody asked for twice.
public final class BlockCache: Sendable {
    /// One range of a segment, or one of the frames in it, unpacked.
    public struct Key: Hashable, Sendable {
        public var segment: UInt64
        /// Of the range in the file.
        public var offset: Int
        /// -1: the range.
        public var frame = -1

        public init(segment: UInt64, offset: Int, frame: Int = -1) {
            self.segment = segment
            self.offset = offset
            self.frame = frame
        }
    }

    private struct Slot {
        var key: Key
        var bytes: SharedBytes
        var wasUsed: Bool
    }

    private struct State {
        var slots: [Slot] = []
        var places: [Key: Int] = [:]
        var hand = 0
        var bytes = 0
    }

    /// What a slot takes beside its bytes.
    private static let slotBytes = 160
    private let bytesMax: Int
    private let state = Mutex(State())

    public init(bytesMax: Int) { self.bytesMax = bytesMax }

    var byteCount: Int { state.withLock { $0.bytes } }

    public func contains(_ key: Key) -> Bool { state.withLock { $0.places[key] != nil } }

    /// - Parameter make: reads or unpacks what is not there; two threads may do so at the same time.
    public func bytes<E: Error>(_ key: Key, make: () throws(E) -> SharedBytes) throws(E) -> SharedBytes {
        let known = state.withLock { state -> SharedBytes? in
            guard let place = state.places[key] else { return nil }
            state.slots[place].wasUsed = true
            return state.slots[place].bytes
        }
        if let known { return known }
        let made = try make()
        let size = made.count + Self.slotBytes
        // One piece must not empty the cache.
        if size > bytesMax / 8 { return made }
        state.withLock { state in
            if state.places[key] != nil { return }
            state.places[key] = state.slots.count
            state.slots.append(Slot(key: key, bytes: made, wasUsed: false))
            state.bytes += size
            while state.bytes > bytesMax { Self.removeOne(&state) }
        }
        return made
    }

    private static func removeOne(_ state: inout State) {
        while true {
            if state.hand >= state.slots.count { state.hand = 0 }
            let hand = state.hand
            if state.slots[hand].wasUsed {
                state.slots[hand].wasUsed = false
                state.hand += 1
                continue
            }
            state.bytes -= state.slots[hand].bytes.count + slotBytes
            state.places[state.slots[hand].key] = nil
            // The last one moves here: it is looked at when the hand comes round again.
            let last = state.slots.removeLast()
            if hand < state.slots.count {
                state.slots[hand] = last
                state.places[last.key] = hand
                state.hand += 1
            }
            return
        }
    }
}
