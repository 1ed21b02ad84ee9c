import LogModel

/// Which pages are in the cache, by object, and which are evicted. A pure value: it knows no disk.
struct PageQueue: Sendable {
    private var order: RecentlyUsed<PageKey, PageKey>
    private var byObject: [String: Set<PageKey>] = [:]

    init(bytesMax: Int) { order = RecentlyUsed(bytesMax: bytesMax) }

    var bytes: Int { order.bytes }
    var objects: [String] { Array(byObject.keys) }

    func pages(of object: String) -> [PageKey] { Array(byObject[object] ?? []) }

    func contains(_ key: PageKey) -> Bool { order.contains(key) }

    /// Notes that a page was read; false when the cache does not have it.
    mutating func use(_ key: PageKey) -> Bool { order.value(key) != nil }

    /// Returns the pages that were evicted for it.
    mutating func insert(_ key: PageKey, bytes: Int) -> [PageKey] {
        byObject[key.object, default: []].insert(key)
        let evicted = order.keep(key, for: key, bytes: bytes).map(\.key)
        for key in evicted { remove(key) }
        return evicted
    }

    /// Returns the pages that were evicted to free at least this many bytes and files.
    mutating func evict(bytes wanted: Int, files: Int) -> [PageKey] {
        let target = bytes - wanted
        var evicted: [PageKey] = []
        while bytes > target || evicted.count < files, let key = order.removeOldest() {
            remove(key)
            evicted.append(key)
        }
        return evicted
    }

    mutating func remove(_ key: PageKey) {
        order.remove(key)
        byObject[key.object]?.remove(key)
        if byObject[key.object]?.isEmpty == true { byObject[key.object] = nil }
    }
}
