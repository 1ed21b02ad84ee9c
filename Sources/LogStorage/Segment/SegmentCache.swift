import LogCatalog
import LogModel
import Synchronization

/// Open segments with their directories, the least recently used given up first; and what was read and unpacked of their blocks.
final class SegmentCache: Sendable {
    private struct Reference { weak var reader: SegmentReader? }

    private struct Readers {
        var cached: RecentlyUsed<UInt64, SegmentReader>
        /// Includes those that only a query holds, so that concurrent queries share them.
        var alive: [UInt64: Reference] = [:]
        var sweepAt = 1024
    }

    private let readers: Mutex<Readers>
    /// Counts every reader, cached or not.
    let memory: MemoryPool
    /// What segments share, for as long as they are there.
    let copies: KnownCopies
    let scratch: ScratchPool
    /// For readers that are to see what is stored, and not what is kept of it.
    let plainScratch = ScratchPool()

    /// - Parameter blockBytesMax: for pieces of blocks; 0: none are kept.
    init(bytesMax: Int, blockBytesMax: Int, memory: MemoryPool = MemoryPool()) {
        readers = Mutex(Readers(cached: RecentlyUsed(bytesMax: bytesMax - bytesMax / 8)))
        self.memory = memory
        copies = KnownCopies(bytesMax: bytesMax / 8)
        scratch = ScratchPool(cache: blockBytesMax > 0 ? BlockCache(bytesMax: blockBytesMax) : nil)
        memory.onPressure { [weak self] in self?.readers.withLock { $0.cached.removeOldest() } != nil }
    }

    func reader(_ segment: LiveSegment) throws(StorageError) -> SegmentReader {
        let id = segment.record.id
        if let known = readers.withLock({ $0.cached.value(id) ?? $0.alive[id]?.reader }) { return known }
        // Two queries may open one segment at the same time: harmless, and no lock is held over I/O.
        let reader = try scratch.with { (scratch) throws(StorageError) in try segment.open(scratch, memory: Reservation(in: memory)) }
        readers.withLock { readers in
            readers.cached.keep(reader, for: id, bytes: reader.directory.memoryBytes)
            readers.alive[id] = Reference(reader: reader)
            if readers.alive.count < readers.sweepAt { return }
            readers.alive = readers.alive.filter { $0.value.reader != nil }
            readers.sweepAt = max(1024, 2 * readers.alive.count)
        }
        return reader
    }

    func forget(_ id: UInt64) {
        readers.withLock { readers in
            readers.cached.remove(id)
            readers.alive[id] = nil
        }
        copies.forget(id)
    }
}

extension SegmentDirectory {
    /// An estimate of the memory of the directory and of what is loaded on demand.
    var memoryBytes: Int { loadedBytes + filters.rawBytes + indexBytes + countBytes }

    var loadedBytes: Int { 512 + streams.memoryBytes + blocks.reduce(0) { $0 + 240 + $1.runs.count * 32 } }
    /// Column indexes are several times as large as their stored bytes.
    var indexBytes: Int { indexes.rawBytes * 7 }
    var countBytes: Int { counts.rawBytes * 5 }
}
