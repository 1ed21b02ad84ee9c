import LogModel
import Synchronization

/// Reads an object page by page: from the cache what it has, from the store the rest, neighbouring pages in one read.
final class CachedReader: ObjectReader {
    private let store: any ObjectStore
    private let name: String
    private let cache: PageCache
    private let opened = Mutex<(any ObjectReader)?>(nil)
    private let knownSize: Mutex<Int?>
    /// What the caller knew.
    private let givenSize: Int?
    private let knownIdentity = Mutex<(revision: Int, value: UInt64)?>(nil)

    /// - Parameter size: of the object; nil: the cache or the store know it.
    init(_ store: any ObjectStore, _ name: String, _ cache: PageCache, size: Int? = nil) {
        knownSize = Mutex(size)
        givenSize = size
        self.store = store
        self.name = name
        self.cache = cache
    }

    func size() throws(ObjectStoreError) -> Int {
        if let known = knownSize.withLock({ $0 }) { return known }
        if let identity = identity(), let page = cache.page(key(0, identity)) { return learn(page.objectBytes) }
        return learn(try behind().size())
    }

    /// Returns nil if the object is not to be cached.
    private func identity() -> UInt64? {
        let revision = cache.revision
        if let known = knownIdentity.withLock({ $0 }), known.revision == revision { return known.value }
        guard let value = cache.identity(of: name) else { return nil }
        knownIdentity.withLock { $0 = (revision, value) }
        return value
    }

    private func key(_ number: Int, _ identity: UInt64) -> PageKey { PageKey(object: name, identity: identity, number: number) }

    func invalidate() { cache.forget(object: name) }

    func isCached(_ range: Range<Int>) -> Bool? {
        if range.isEmpty { return true }
        guard let identity = identity() else { return false }
        let pages = range.lowerBound / PageFormat.pageBytes...(range.upperBound - 1) / PageFormat.pageBytes
        return pages.allSatisfy { cache.has(key($0, identity)) }
    }

    func readUncached(_ range: Range<Int>) throws(ObjectStoreError) -> [UInt8] { try behind().read(range) }

    private func learn(_ size: Int) -> Int {
        knownSize.withLock { $0 = size }
        return size
    }

    private func behind() throws(ObjectStoreError) -> any ObjectReader {
        if let reader = opened.withLock({ $0 }) { return reader }
        // Two threads may open it: harmless, and no lock is held while the store is asked.
        let reader = if let givenSize { try store.open(name, size: givenSize) } else { try store.open(name) }
        opened.withLock { $0 = reader }
        return reader
    }

    func read(at offset: Int, into buffer: UnsafeMutableRawBufferPointer) throws(ObjectStoreError) {
        if buffer.isEmpty { return }
        guard let identity = identity() else { return try behind().read(at: offset, into: buffer) }
        let size = try size()
        guard offset >= 0 && offset + buffer.count <= size else {
            throw ObjectStoreError(.notFound, "\(name) ends at byte \(size), before byte \(offset + buffer.count)")
        }
        let pages = offset / PageFormat.pageBytes...(offset + buffer.count - 1) / PageFormat.pageBytes
        var number = pages.lowerBound
        while number <= pages.upperBound {
            if let page = cache.page(key(number, identity)), page.objectBytes == size,
                page.data.count == Self.bytes(of: number, size).count
            {
                copy(page.data, of: number, to: buffer, at: offset)
                number += 1
                continue
            }
            let missing = number...lastMissing(from: number, through: pages.upperBound, identity)
            let keys = missing.map { key($0, identity) }
            // Somebody else has fetched them meanwhile: look again.
            guard cache.claim(keys) else {
                if Budget.current?.nanosecondsLeft == 0 {
                    throw ObjectStoreError(.unavailable, "timed out reading \(name)")
                }
                continue
            }
            defer { cache.release(keys) }
            let start = missing.lowerBound * PageFormat.pageBytes
            let bytes = try behind().read(start..<Self.bytes(of: missing.upperBound, size).upperBound)
            for key in keys {
                let range = Self.bytes(of: key.number, size)
                let data = bytes[range.lowerBound - start..<range.upperBound - start]
                cache.store(key, objectBytes: size, data)
                copy(data, of: key.number, to: buffer, at: offset)
            }
            // The object may have been retired during the read, and its other pages removed.
            if self.identity() != identity { cache.remove(keys) }
            number = missing.upperBound + 1
        }
    }

    /// The last of the pages from `first` on that the cache lacks without a gap.
    private func lastMissing(from first: Int, through last: Int, _ identity: UInt64) -> Int {
        var number = first
        while number < last, !cache.has(key(number + 1, identity)) { number += 1 }
        return number
    }

    private static func bytes(of page: Int, _ size: Int) -> Range<Int> {
        page * PageFormat.pageBytes..<min((page + 1) * PageFormat.pageBytes, size)
    }

    private func copy(_ data: ArraySlice<UInt8>, of page: Int, to buffer: UnsafeMutableRawBufferPointer, at offset: Int) {
        let start = page * PageFormat.pageBytes
        let wanted = max(start, offset)..<min(start + data.count, offset + buffer.count)
        data.withUnsafeBytes { bytes in
            UnsafeMutableRawBufferPointer(rebasing: buffer[(wanted.lowerBound - offset)...])
                .copyMemory(from: UnsafeRawBufferPointer(rebasing: bytes[wanted.lowerBound - start..<wanted.upperBound - start]))
        }
    }
}
