import LogModel
import Synchronization

/// Reads an object page by page: from the cache what it has, from the store the rest, neighbouring pages in one read.
/// A planned read fetches only the parts of pages that it needs.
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
        if let identity = identity(), let page = cache.page(key(0, identity)) {
            return learn(page.objectBytes)
        }
        return learn(try behind().size())
    }

    /// Returns nil if the object is not to be cached.
    private func identity() -> UInt64? {
        let revision = cache.revision
        if let known = knownIdentity.withLock({ $0 }), known.revision == revision {
            return known.value
        }
        guard let value = cache.identity(of: name) else { return nil }
        knownIdentity.withLock { $0 = (revision, value) }
        return value
    }

    private func key(_ number: Int, _ identity: UInt64) -> PageKey {
        PageKey(object: name, identity: identity, number: number)
    }

    func invalidate() { cache.forget(object: name) }

    func isCached(_ range: Range<Int>) -> Bool? {
        if range.isEmpty { return true }
        guard let identity = identity() else { return false }
        var position = range.lowerBound
        while position < range.upperBound, let key = cached(at: position, identity) {
            position = key.range.upperBound
        }
        return position >= range.upperBound
    }

    /// Returns the cached page or part that holds a byte.
    private func cached(at offset: Int, _ identity: UInt64) -> PageKey? {
        cache.cached(of: key(offset / PageFormat.pageBytes, identity)).first {
            $0.range.contains(offset)
        }
    }

    func readUncached(_ range: Range<Int>) throws(ObjectStoreError) -> [UInt8] {
        try behind().read(range)
    }

    private func learn(_ size: Int) -> Int {
        knownSize.withLock { $0 = size }
        return size
    }

    private func behind() throws(ObjectStoreError) -> any ObjectReader {
        if let reader = opened.withLock({ $0 }) { return reader }
        // Two threads may open it: harmless, and no lock is held while the store is asked.
        let reader =
            if let givenSize { try store.open(name, size: givenSize) } else { try store.open(name) }
        opened.withLock { $0 = reader }
        return reader
    }

    func read(at offset: Int, into buffer: UnsafeMutableRawBufferPointer) throws(ObjectStoreError) {
        if buffer.isEmpty { return }
        guard let identity = identity() else { return try behind().read(at: offset, into: buffer) }
        var filled = 0
        try read(offset..<offset + buffer.count, identity, alignment: PageFormat.pageBytes) {
            piece in
            piece.withUnsafeBytes(
                UnsafeMutableRawBufferPointer(rebasing: buffer[filled...]).copyMemory)
            filled += piece.count
        }
    }

    func readPlanned(_ range: Range<Int>) throws(ObjectStoreError) -> [UInt8] {
        guard !range.isEmpty, let identity = identity() else { return try read(range) }
        var bytes: [UInt8] = []
        try read(range, identity, alignment: PageFormat.unitBytes) { piece in
            bytes.reserveCapacity(range.count)
            bytes += piece
        }
        return bytes
    }

    /// Returns an object of unknown size, with at most one request.
    func readWhole() throws(ObjectStoreError) -> [UInt8] {
        guard let identity = identity() else { return try store.readAll(name) }
        var bytes: [UInt8] = []
        for number in 0... {
            guard let page = cache.page(key(number, identity)) else { break }
            bytes += page.data
            if bytes.count == page.objectBytes { return bytes }
        }
        bytes = try store.readAll(name)
        keep(bytes, as: keys(of: bytes.indices, identity, size: bytes.count), size: bytes.count)
        return bytes
    }

    /// Adds the object to the cache, if it may be cached.
    func keep(whole bytes: [UInt8]) {
        guard let identity = identity() else { return }
        keep(bytes, as: keys(of: bytes.indices, identity, size: bytes.count), size: bytes.count)
    }

    /// Passes the bytes of a range to `append`, in order. Requests are widened to multiples of `alignment`.
    private func read(
        _ range: Range<Int>, _ identity: UInt64, alignment: Int, append: (ArraySlice<UInt8>) -> Void
    ) throws(ObjectStoreError) {
        let size = try size()
        guard range.lowerBound >= 0 && range.upperBound <= size else {
            throw ObjectStoreError(
                .notFound, "\(name) ends at byte \(size), before byte \(range.upperBound)")
        }
        var position = range.lowerBound
        func take(_ data: ArraySlice<UInt8>, at start: Int) {
            let piece = data.dropFirst(position - start).prefix(range.upperBound - position)
            append(piece)
            position += piece.count
        }
        while position < range.upperBound {
            if let key = cached(at: position, identity) {
                if let page = cache.page(key), page.objectBytes == size,
                    page.data.count == key.range.clamped(to: 0..<size).count
                {
                    take(page.data, at: key.range.lowerBound)
                    continue
                }
                cache.remove([key])
            }
            let last = lastMissing(in: position..<range.upperBound, identity)
            let missing =
                position / alignment * alignment..<min(size, (last / alignment + 1) * alignment)
            let keys = keys(of: missing, identity, size: size)
            // Somebody else has fetched them meanwhile: look again.
            guard cache.claim(keys) else {
                if Budget.current?.nanosecondsLeft == 0 {
                    throw ObjectStoreError(.unavailable, "timed out reading \(name)")
                }
                continue
            }
            defer { cache.release(keys) }
            let bytes = try behind().read(missing)
            keep(bytes, as: keys, size: size)
            take(bytes[...], at: missing.lowerBound)
        }
    }

    /// Returns the last byte of a range that the cache lacks. Cached bytes before it are fetched again, which saves a round trip.
    private func lastMissing(in range: Range<Int>, _ identity: UInt64) -> Int {
        var last = range.upperBound - 1
        while last > range.lowerBound, let key = cached(at: last, identity) {
            last = key.range.lowerBound - 1
        }
        return max(last, range.lowerBound)
    }

    private func keys(of range: Range<Int>, _ identity: UInt64, size: Int) -> [PageKey] {
        if range.isEmpty { return [] }
        return
            (range.lowerBound / PageFormat.pageBytes...(range.upperBound - 1) / PageFormat.pageBytes)
            .map { number in
                let page = key(number, identity)
                return page.part(range.clamped(to: page.range), objectBytes: size)
            }
    }

    private func keep(_ bytes: [UInt8], as keys: [PageKey], size: Int) {
        var rest = bytes[...]
        for key in keys {
            cache.store(key, objectBytes: size, rest.prefix(key.range.count))
            rest = rest.dropFirst(key.range.count)
        }
        // The object may have been retired during the read, and its other pages removed.
        if identity() != keys.first?.identity { cache.remove(keys) }
    }
}
