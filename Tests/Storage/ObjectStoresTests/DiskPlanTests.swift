import LogModel
import TestSupport
import Testing

@testable import ObjectStores

@Suite struct DiskPlanTests {
    private struct Contents {
        var free: Int
        var cache = 0
        var backlog = 0
    }

    private static let reserve = 256 << 20

    @Test func `the cache yields first, the backlog only if that suffices, and neither to a lower use`() {
        for seed in SeededRandom.seeds(500) {
            var random = SeededRandom(seed: seed)
            let sizes = (0..<3).map { _ in Int.random(in: 0...200, using: &random) << 20 }
            let before = Contents(free: 2 * sizes[0], cache: sizes[1], backlog: sizes[2])
            let use = [DiskPlan.Use.cache, .backlog, .push, .record, .remedy].randomElement(using: &random)!
            let disk = Monitor(before)
            let plan = DiskPlan(
                directory: "d", reserveBytes: Self.reserve, space: { FileSystemSpace(freeBytes: disk.withLock { $0.free }) })
            for kind in [DiskPlan.Use.backlog, .cache] {
                let held: @Sendable () -> Int = { disk.withLock { kind == .cache ? $0.cache : $0.backlog } }
                let release: @Sendable (Int, Int) -> Void = { wanted, _ in
                    let bytes = min(wanted, held())
                    disk.withLock { contents in
                        contents.free += bytes
                        if kind == .cache { contents.cache -= bytes } else { contents.backlog -= bytes }
                    }
                }
                plan.add(DiskPlan.Expendable(kind, bytes: held, release: release))
            }
            let isAdmitted = plan.makeRoom(for: use) == nil
            let missing = max(0, DiskPlan.floor(of: use, reserveBytes: Self.reserve).bytes - before.free)
            let fromCache = min(missing, before.cache)
            let fits = missing <= before.cache + (use == .cache ? 0 : before.backlog)
            let after = disk.withLock { $0 }
            #expect(isAdmitted == fits, "seed \(seed)")
            #expect(before.cache - after.cache == fromCache, "seed \(seed)")
            #expect(before.backlog - after.backlog == (fits ? missing - fromCache : 0), "seed \(seed)")
        }
    }

    @Test(arguments: [0, 1 << 20, 256 << 20, Int.max]) func `a higher use has a lower floor`(reserve: Int) {
        let floors = [DiskPlan.Use.cache, .backlog, .push, .record, .remedy].map { DiskPlan.floor(of: $0, reserveBytes: reserve) }
        #expect(zip(floors, floors.dropFirst()).allSatisfy { $0.bytes >= $1.bytes && $0.inodes > $1.inodes })
    }

    @Test(arguments: [false, true]) func `the read cache stays above its floor, and shrinks for a push`(lacksInodes: Bool) throws {
        let (disk, page) = (SimulatedDisk(), PageFormat.pageBytes)
        let floor = DiskPlan.floor(of: .cache, reserveBytes: Self.reserve)
        // In pages, above the cache's floor.
        let room = Monitor(5)
        let cache = try PageCache(disk: disk, folder: "cache", bytesMax: 1 << 30)
        let space = { @Sendable () throws(DiskError) -> FileSystemSpace in
            let pages = try room.withLock { $0 } - disk.list("cache").count
            return lacksInodes
                ? FileSystemSpace(freeBytes: 1 << 40, freeInodes: floor.inodes + pages)
                : FileSystemSpace(freeBytes: floor.bytes + pages * page)
        }
        let plan = DiskPlan(directory: "d", reserveBytes: Self.reserve, space: space)
        cache.takeSpace(from: plan)
        let (store, bytes) = (MemoryStore(), (0..<12 * page).map { UInt8(truncatingIfNeeded: $0 / 1000) })
        let writer = try store.write("segments/a")
        try writer.append(bytes)
        try writer.finish()
        #expect(try CachedStore(store, cache: cache).open("segments/a").read(0..<bytes.count) == bytes)
        let cached = try disk.list("cache").count
        #expect((3...6).contains(cached))

        // Another program leaves two pages less than a push needs.
        let push = DiskPlan.floor(of: .push, reserveBytes: Self.reserve)
        let margin = lacksInodes ? floor.inodes - push.inodes : (floor.bytes - push.bytes) / page
        room.withLock { $0 = cached - margin - 2 }
        #expect(plan.makeRoom(for: .push) == nil)
        #expect(try disk.list("cache").count == cached - 2)
        room.withLock { $0 -= 10 }
        #expect(plan.makeRoom(for: .push)?.description.contains(lacksInodes ? "inodes" : "disk_reserve") == true)
        #expect(plan.makeRoom(for: .remedy) == nil)
    }
}
