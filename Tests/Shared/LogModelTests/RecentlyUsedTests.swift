import LogModel
import TestSupport
import Testing

@Suite struct RecentlyUsedTests {
    private typealias Cache = RecentlyUsed<Int, Int>

    /// Runs one query that reads each key three times, and returns how many were cached at the first.
    private func query(_ keys: Range<Int>, _ cache: inout Cache) -> Int {
        Budget.$current.withValue(Budget()) {
            keys.count { key in
                let isHit = cache.value(key) != nil
                if !isHit { cache.keep(key, for: key, bytes: 10) }
                for _ in 0..<2 { #expect(cache.value(key) == key) }
                return isHit
            }
        }
    }

    @Test(arguments: [110, 200, 500, 2000]) func `a loop over more than fits hits what does fit`(keys: Int) {
        var cache = Cache(bytesMax: 1000)
        _ = query(0..<keys, &cache)
        for _ in 0..<4 { #expect(query(0..<keys, &cache) >= 89) }
    }

    @Test(arguments: [false, true]) func `one scan does not evict what dashboards use`(isFull: Bool) {
        var cache = Cache(bytesMax: 1000)
        if isFull { _ = query(5000..<5300, &cache) }
        for _ in 0..<2 { _ = query(0..<50, &cache) }
        _ = query(1000..<3000, &cache)
        #expect(query(0..<50, &cache) == 50)
    }

    @Test(arguments: [80, 1500]) func `a new working set displaces an old one`(keys: Int) {
        var cache = Cache(bytesMax: 1000)
        for _ in 0..<5 { _ = query(5000..<5090, &cache) }
        for _ in 0..<4 { _ = query(0..<keys, &cache) }
        #expect(query(0..<keys, &cache) >= 80)
    }

    @Test func `a value that grows does not displace protected ones`() {
        var cache = Cache(bytesMax: 1000)
        _ = query(0..<50, &cache)
        for key in 100..<200 {
            cache.keep(key, for: key, bytes: 1)
            cache.resize(key, to: 90)
        }
        #expect(query(0..<50, &cache) == 50)
    }

    @Test(arguments: SeededRandom.seeds(10)) func `contents and size equal those of a dictionary`(seed: UInt64) {
        var random = SeededRandom(seed: seed)
        var cache = Cache(bytesMax: 300)
        var sizes: [Int: Int] = [:]
        for _ in 0..<2000 {
            let (key, bytes) = (Int.random(in: 0..<60, using: &random), Int.random(in: 0..<40, using: &random))
            switch Int.random(in: 0..<10, using: &random) {
            case 0:
                cache.remove(key)
                sizes[key] = nil
            case 1:
                if let removed = cache.removeOldest() { sizes[removed] = nil }
            case 2:
                if sizes[key] != nil { sizes[key] = bytes }
                for evicted in cache.resize(key, to: bytes) { sizes[evicted.key] = nil }
            case 3...6:
                sizes[key] = bytes
                for evicted in cache.keep(key, for: key, bytes: bytes) { sizes[evicted.key] = nil }
                #expect(cache.contains(key))
            default: #expect(cache.value(key) == sizes[key].map { _ in key })
            }
            #expect(cache.bytes == sizes.values.reduce(0, +) && cache.bytes <= 300 && cache.count == sizes.count)
        }
    }
}
