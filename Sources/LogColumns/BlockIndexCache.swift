import LogModel
import Synchronization

/// Decoded block indexes of all segments. They are several times as large as their bytes, which is all that a segment itself keeps.
public final class BlockIndexCache: Sendable {
    struct Key: Hashable {
        /// One for each ``ColumnIndex``.
        var owner: Int
        var slot: Int
    }

    private static let bytesPerEncodedByte = 8
    private static let entryBytes = 512

    private let indexes: Mutex<RecentlyUsed<Key, BlockIndex>>
    private let owners = Atomic(0)
    private struct Reference { weak var index: ColumnIndex? }
    private let lastLoaded = Mutex(Reference())

    public init(bytesMax: Int) { indexes = Mutex(RecentlyUsed(bytesMax: bytesMax)) }

    /// The templates of the segment whose indexes were loaded last, while it is open. The next segment mostly has the same.
    public var recentTemplates: [LineTemplate] { lastLoaded.withLock { $0.index }?.templates ?? [] }

    func noteLoaded(_ index: ColumnIndex) { lastLoaded.withLock { $0.index = index } }

    func newOwner() -> Int { owners.wrappingAdd(1, ordering: .relaxed).newValue }

    func index(_ key: Key, encodedBytes: Int, decode: () throws(FormatError) -> BlockIndex) throws(FormatError) -> BlockIndex {
        if let known = indexes.withLock({ $0.value(key) }) { return known }
        let index = try decode()
        // Freed outside of the lock.
        let evicted = indexes.withLock { $0.keep(index, for: key, bytes: Self.entryBytes + Self.bytesPerEncodedByte * encodedBytes) }
        withExtendedLifetime(evicted) {}
        return index
    }

    func forget(owner: Int, slots: Int) {
        indexes.withLock { indexes in
            for slot in 0..<slots { indexes.remove(Key(owner: owner, slot: slot)) }
        }
    }
}
