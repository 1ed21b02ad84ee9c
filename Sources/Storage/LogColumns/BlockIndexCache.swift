import LogModel
import Synchronization

/// Decoded block indexes of all segments. They are several times as large as their bytes, which is all that a segment itself keeps.
public final class BlockIndexCache: Sendable {
    struct Key: Hashable {
        /// One for each ``ColumnIndex``.
        var owner: Int
        /// Two for each block, of its lines and of its metadata.
        var slot: Int

        var isOfMetadata: Bool { !slot.isMultiple(of: 2) }
    }

    /// Enough for the lines and metadata of the blocks that workers are reading at one time.
    private static let transientCountMax = 32
    private static let transientCountMin = 4
    /// The latest of them may not have all needles of a query yet.
    private static let searchedCountMax = 4

    private let indexes: Mutex<RecentlyUsed<Key, BlockIndex>>
    private let owners = Atomic(0)
    private struct Reference { weak var index: ColumnIndex? }
    private let lastLoaded = Mutex(Reference())
    private let lastSearched = Mutex<[Reference]>([])
    /// The latest index of each reader that bypasses the cache, oldest first. They take at most an eighth of its size in addition.
    private let transient = Mutex<[Transient]>([])
    private let transientBytesMax: Int

    private final class Transient: Sendable {
        let key: Key
        let index: BlockIndex
        let bytes: Int
        let reader: ObjectIdentifier

        init(_ key: Key, _ index: BlockIndex, bytes: Int, reader: ObjectIdentifier) {
            self.key = key
            self.index = index
            self.bytes = bytes
            self.reader = reader
        }
    }

    public init(bytesMax: Int) {
        indexes = Mutex(RecentlyUsed(bytesMax: bytesMax))
        transientBytesMax = bytesMax / 8
    }

    /// The templates of the segment whose indexes were loaded last, while it is open. The next segment mostly has the same.
    public var recentTemplates: [LineTemplate] { lastLoaded.withLock { $0.index }?.templates ?? [] }

    func noteLoaded(_ index: ColumnIndex) { lastLoaded.withLock { $0.index = index } }

    /// The open segments in whose templates needles were last placed, latest first.
    var recentlySearched: [ColumnIndex] { lastSearched.withLock { $0 }.compactMap(\.index) }

    func noteSearched(_ index: ColumnIndex) {
        let others = recentlySearched.filter { $0 !== index }.prefix(Self.searchedCountMax - 1)
        let references = ([index] + others).map { Reference(index: $0) }
        lastSearched.withLock { $0 = references }
    }

    func newOwner() -> Int { owners.wrappingAdd(1, ordering: .relaxed).newValue }

    /// - Parameter scratch: the reader's, which may bypass the cache.
    func index(_ key: Key, encodedBytes: Int, for scratch: Scratch?, decode: () throws(FormatError) -> BlockIndex) throws(FormatError)
        -> BlockIndex
    {
        if let known = indexes.withLock({ $0.value(key) }) { return known }
        if let scratch, scratch.cache == nil, let known = transient.withLock({ $0.last { $0.key == key } }) { return known.index }
        let index = try decode()
        let bytes = index.memoryBytes(encodedBytes: encodedBytes)
        if let scratch, scratch.cache == nil, bytes <= transientBytesMax / Self.transientCountMin {
            keepBriefly(Transient(key, index, bytes: bytes, reader: ObjectIdentifier(scratch)))
            return index
        }
        // Freed outside of the lock.
        let evicted = indexes.withLock { $0.keep(index, for: key, bytes: bytes) }
        withExtendedLifetime(evicted) {}
        return index
    }

    private func keepBriefly(_ entry: Transient) {
        let evicted = transient.withLock { entries in
            // A reader frees its own index, whose memory is still in its core's cache.
            let own = entries.firstIndex { $0.reader == entry.reader && $0.key.isOfMetadata == entry.key.isOfMetadata }
            var evicted = own.map { [entries.remove(at: $0)] } ?? []
            entries.append(entry)
            while entries.count > Self.transientCountMax || entries.reduce(0, { $0 + $1.bytes }) > transientBytesMax {
                evicted.append(entries.removeFirst())
            }
            return evicted
        }
        withExtendedLifetime(evicted) {}
    }

    func forget(owner: Int, slots: Int) {
        transient.withLock { $0.removeAll { $0.key.owner == owner } }
        indexes.withLock { indexes in
            for slot in 0..<slots { indexes.remove(Key(owner: owner, slot: slot)) }
        }
    }
}
