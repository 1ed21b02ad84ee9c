import LogCatalog
import LogModel
import LogScan
import LogSegments
import ObjectStores
import TestSupport
import Testing

@testable import LogEngine
@testable import LogSnapshots
@testable import LogStorage

/// A node's work and memory follow what has changed, and not the size of its store.
@Suite struct StoreSizeTests {
    private static let segmentsPerDay = 2
    private static let days: Int64 = 12

    private let bucket = TestBucket()

    private func node(isCached: Bool = false) throws -> SimulatedStore {
        var options = SimulatedStore.options
        options.segments = SegmentOptions()
        options.indexErrors = { try ErrorIndex.build(from: StoreSnapshot($0)) }
        let cache = try PageCache(disk: SimulatedDisk(), folder: "c", bytesMax: 64 << 20)
        return try SimulatedStore(
            options: options, bucket: isCached ? CachedStore(bucket, cache: cache) : bucket,
            time: TestClock(40 * day))
    }

    private func fill(_ node: SimulatedStore, days: Int64) async throws {
        for number in 0..<Int64(Self.segmentsPerDay) * days {
            let start = number * day / Int64(Self.segmentsPerDay)
            try await node.push((0..<256).map { (start + $0, "line \($0)") })
            try await node.flush()
        }
    }

    @Test func `missing indexes are built with the objects of one day in memory`() async throws {
        let node = try node()
        try await fill(node, days: Self.days)
        let indexes = try bucket.list("error-index/")
        for name in indexes { try bucket.delete(name) }
        try node.kill()
        let derived = node.store.background.derived
        var mostPending = 0
        #expect(derived.pendingSegments == indexes.count)
        while try derived.writeNext() { mostPending = max(mostPending, derived.pendingObjects) }
        #expect(mostPending <= Self.segmentsPerDay)
        #expect(try Set(bucket.list("error-index/")).isSuperset(of: indexes))
        #expect(derived.pendingSegments == 0)
    }

    @Test func `totals are sliced without a copy of all records`() async throws {
        let node = try node()
        try await fill(node, days: Self.days)
        let days = node.store.state.withLock { $0.segments.index.tenants["t"] ?? [] }
        let time = TimeRange(start: day, end: Self.days * day)
        let records = StoreSnapshot.records(of: days, in: time, filling: TimeSlicing(segments: 1))
        #expect(records.map { $0.firstTime / day } == Array(1..<Self.days))
        let all = StoreSnapshot.records(of: days, in: time, filling: TimeSlicing())
        #expect(all == days.records(in: time))
    }

    @Test func `missing segments are counted, and cause no indexing`() async throws {
        let node = try node()
        try await fill(node, days: Self.days)
        let segments = try bucket.list("segments/")
        let first = try bucket.readAll(segments[0])
        for name in try segments + bucket.list("error-index/") { try bucket.delete(name) }
        try node.kill()
        #expect(try !node.store.background.derived.writeNext())
        #expect(node.store.metrics.damagedObjects == segments.count)

        let writer = try bucket.write(segments[0])
        try writer.append(first)
        try writer.finish()
        for _ in segments { node.store.damage.verify() }
        #expect(node.store.metrics.damagedObjects == segments.count - 1)
    }

    @Test func `the activity of a finished day is read from its summary`() async throws {
        let node = try node()
        let minute = 60 * Timestamp.nanosecondsPerSecond
        // Two pairs of segments, with a pause of five hours between them.
        for start in [0, 1, 300, 301].map({ day + $0 * minute }) {
            try await node.push([(start, "first"), (start + minute / 2, "second")])
            try await node.flush()
        }
        let days = node.store.state.withLock { $0.segments.index.tenants["t"] ?? [] }
        node.store.state.withLock {
            $0.segments.schedule.unsummarized = [TenantDay(tenant: "t", day: days[0].number)]
        }
        while try node.store.background.derived.writeNext() {}
        node.store.cache.clear { _ in false }
        _ = bucket.takeReads()
        func activity(_ snapshot: StoreSnapshot) throws -> [[Int64]] {
            var found: [[Int64]] = []
            try snapshot.forEachActivity(in: TimeRange(start: 0, end: 40 * day)) {
                found.append([($0.first - day) / minute, ($0.last - day) / minute, Int64($0.lines)])
            }
            return found
        }
        let all = node.store.snapshot(tenant: "t")
        #expect(try activity(all) == [[0, 1, 4], [300, 301, 4]])
        #expect(bucket.takeReads().keys.allSatisfy { !$0.hasPrefix("segments/") })
        let hidden = all.restricted(since: .min, cacheVariant: [1]) { _ in false }
        #expect(try activity(hidden).isEmpty)
        let late = all.restricted(since: day + 301 * minute, cacheVariant: [2]) { _ in true }
        #expect(try activity(late) == [[301, 301, 2]])
    }

    @Test func `the node that has flushed a segment reads it without a request`() async throws {
        let node = try node(isCached: true)
        try await fill(node, days: 1)
        node.store.cache.clear { _ in false }
        _ = bucket.takeReads()
        #expect(try node.lines().count == 256 * Self.segmentsPerDay)
        #expect(bucket.takeReads().isEmpty)
    }
}
