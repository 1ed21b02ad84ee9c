/// A store whose objects are read through a ``PageCache``; everything else goes to the store behind it.
public struct CachedStore: DeletableStore {
    private let store: any DeletableStore
    public let cache: PageCache

    public init(_ store: any DeletableStore, cache: PageCache) {
        self.store = store
        self.cache = cache
    }

    public func write(_ name: String) throws(ObjectStoreError) -> any ObjectWriter { try store.write(name) }

    /// Adds an object that this process has written to the cache.
    public func keep(_ bytes: [UInt8], of name: String) { CachedReader(store, name, cache).keep(whole: bytes) }

    /// Opens without asking the store: that is done when a page is missing.
    public func open(_ name: String) throws(ObjectStoreError) -> any ObjectReader { CachedReader(store, name, cache) }

    public func open(_ name: String, size: Int) throws(ObjectStoreError) -> any ObjectReader {
        CachedReader(store, name, cache, size: size)
    }

    public func contains(_ name: String) throws(ObjectStoreError) -> Bool { try store.contains(name) }

    public func readAll(_ name: String) throws(ObjectStoreError) -> [UInt8] { try store.readAll(name) }

    public func readCached(_ name: String, refreshes: Bool) throws(ObjectStoreError) -> [UInt8] {
        if refreshes { cache.forget(object: name) }
        return try CachedReader(store, name, cache).readWhole()
    }

    public func list(_ prefix: String, after name: String, through last: String?) throws(ObjectStoreError) -> [String] {
        try store.list(prefix, after: name, through: last)
    }

    public func overwrite(_ name: String) throws(ObjectStoreError) -> any ObjectWriter {
        cache.forget(object: name)
        return try store.overwrite(name)
    }

    public func delete(_ name: String) throws(ObjectStoreError) {
        try store.delete(name)
        cache.forget(object: name)
    }

    public func list(_ prefix: String, after name: String) throws(ObjectStoreError) -> [String] { try store.list(prefix, after: name) }
}
