import Synchronization

/// Checked and unpacked pieces of segments in memory: what a dashboard asks for again need not be read and unpacked again.
///
/// Segments never change, so nothing is ever out of date.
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

        /// One round of hashing instead of three.
        public func hash(into hasher: inout Hasher) {
            hasher.combine(segment &* 0x9E37_79B9_7F4A_7C15 &+ UInt64(truncatingIfNeeded: offset << 20 &+ frame))
        }
    }

    /// The memory of an entry beside its bytes, with its share of the eviction history.
    private static let slotBytes = 320
    private let bytesMax: Int
    private let pieces: Mutex<RecentlyUsed<Key, SharedBytes>>

    public init(bytesMax: Int) {
        self.bytesMax = bytesMax
        pieces = Mutex(RecentlyUsed(bytesMax: bytesMax))
    }

    var byteCount: Int { pieces.withLock { $0.bytes } }

    public func contains(_ key: Key) -> Bool { pieces.withLock { $0.contains(key) } }

    /// - Parameter make: reads or unpacks what is not there; two threads may do so at the same time.
    public func bytes<E: Error>(_ key: Key, make: () throws(E) -> SharedBytes) throws(E) -> SharedBytes {
        if let known = pieces.withLock({ $0.value(key) }) { return known }
        let made = try make()
        let size = made.count + Self.slotBytes
        // One piece must not empty the cache.
        if size > bytesMax / 8 { return made }
        // Freed outside of the lock.
        let evicted = pieces.withLock { $0.keep(made, for: key, bytes: size) }
        withExtendedLifetime(evicted) {}
        return made
    }
}
