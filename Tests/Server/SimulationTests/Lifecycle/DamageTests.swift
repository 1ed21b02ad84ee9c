import LogCatalog
import LogModel
import ObjectStores
import TestSupport
import Testing

@testable import LogSegments
@testable import LogStorage
@testable import LogWAL

/// A damaged object stops only what needs it.
@Suite struct DamageTests {
    enum Place: CaseIterable { case disk, bucket, cachedBucket }

    @Test(arguments: Damage.allCases, Place.allCases)
    func `merges skip a damaged segment, and it is readable without a restart once it is repaired`(damage: Damage, place: Place)
        async throws
    {
        let bucket = TestBucket()
        let cached: any DeletableStore = CachedStore(bucket, cache: try PageCache(disk: SimulatedDisk(), folder: "c", bytesMax: 4 << 20))
        let simulation = try SimulatedStore(bucket: place == .disk ? nil : place == .bucket ? bucket : cached)
        // An operator bypasses the page cache.
        let stored = place == .disk ? simulation.objects : bucket
        var names: [String] = []
        for number in 0..<5 { names.append(try await simulation.flush("line \(number)", at: Int64(number))) }
        for number in 0..<2 { try await simulation.flush("other \(number)", at: Int64(number), tenant: "u") }
        let intact = try damage.apply(to: names[2], in: stored)
        if place == .cachedBucket { try cached.open(names[2]).invalidate() }

        while try simulation.merge() {}
        #expect(simulation.store.metrics.merges == 3 && simulation.store.metrics.damagedObjects == 1)
        #expect(try simulation.lines(in: TimeRange(start: 3, end: 9)) == ["line 3", "line 4"] && simulation.lines(tenant: "u").count == 2)
        let error = #expect(throws: StorageError.self) { try simulation.lines() }
        #expect(error?.kind == .corrupt && error?.message.contains("sigyn catalog drop \(names[2])") == true)

        try stored.replace(names[2], with: intact)
        #expect(try simulation.lines().count == 5)
        simulation.turn(hour)
        while try simulation.merge() {}
        #expect(simulation.store.metrics.damagedObjects == 0)
    }

    @Test(arguments: Damage.allCases) func `dropping a segment reports the loss and lets queries succeed`(damage: Damage) async throws {
        let simulation = try SimulatedStore()
        let intact = try await simulation.flush("kept", at: 1)
        let name = try await simulation.flush("lost", at: day)
        try damage.apply(to: name, in: simulation.objects)
        #expect(throws: StorageError.self) { try simulation.drop([intact]) }
        let losses = try simulation.drop([name])
        #expect(losses == ["lost: \(name): tenant t, 1 entries, 1970-01-02T00:00:00Z to 1970-01-02T00:00:00Z"])
        #expect(try simulation.lines() == ["kept"])
        try simulation.kill()
        #expect(try simulation.lines() == ["kept"] && simulation.storedObjects == [intact] && simulation.warnings() == [])
    }

    @Test(arguments: 0..<3, [false, true])
    func `dropping a shared object keeps its intact segments`(damaged: Int, isCatalogLost: Bool) async throws {
        let simulation = try SimulatedStore()
        let tenants = ["t", "u", "v"]
        for tenant in tenants { try await simulation.push([(1, "line of \(tenant)")], tenant: tenant) }
        try await simulation.flush()
        let record = try simulation.catalog.load().segments.inArrivalOrder[damaged]
        var bytes = try simulation.objects.open(record.objectName).readAll()
        bytes[record.range.lowerBound + record.tailOffset + 1] ^= 1
        try simulation.objects.replace(record.objectName, with: bytes)
        if isCatalogLost { try simulation.crash(with: MemoryCatalog()) }

        let losses = try simulation.drop([record.objectName])
        #expect(losses.count == 1 && losses.first?.contains(isCatalogLost ? "unknown tenant" : "tenant \(record.tenant)") == true)
        for restarts in [false, true] {
            if restarts { try simulation.crash() }
            while try simulation.store.merger.moveSome() {}
            simulation.store.collector.collect()
            for tenant in tenants {
                #expect(try simulation.lines(tenant: tenant) == (tenant == record.tenant ? [] : ["line of \(tenant)"]))
            }
            #expect(try !simulation.storedObjects.contains(record.objectName) && simulation.warnings() == [])
        }
    }

    enum WALFault: CaseIterable { case flippedHeader, flippedRecord, truncated, onlyHeader, missing }

    @Test(arguments: WALFault.allCases, [false, true])
    func `a failover recovers the rest of a damaged WAL and reports the gap`(fault: WALFault, isByQuery: Bool) async throws {
        let cluster = ManualCluster()
        let (dead, survivor) = (try cluster.join(), try cluster.join())
        for number in 1...3 { try await dead.push([(Int64(number) * day, "line \(number)")]) }
        let name = try cluster.bucket.list("wal/")[1]
        var bytes = try cluster.bucket.open(name).readAll()
        switch fault {
        case .flippedHeader: bytes[13] ^= 1
        case .flippedRecord: bytes[bytes.count - 2] ^= 1
        case .truncated: bytes.removeLast(3)
        case .onlyHeader, .missing: bytes = Array(bytes.prefix(WALFormat.headerBytes))
        }
        if fault == .missing { try cluster.bucket.delete(name) } else { try cluster.bucket.replace(name, with: bytes) }

        if isByQuery { try survivor.catchUp() } else { try survivor.store.cluster.takeOver(dead.store.cluster.node) }
        #expect(try survivor.lines(in: TimeRange(start: 3 * day, end: .max)) == ["line 3"])
        if fault != .flippedHeader {
            #expect(survivor.warnings().count == 1 && survivor.warnings().first?.contains("sigyn catalog drop \(name)") == true)
            #expect(try cluster.bucket.list("wal-damaged/").count == (fault == .missing ? 0 : 1))
            #expect(try cluster.join().warnings() == survivor.warnings(), "every node reports it")
            if fault == .flippedRecord { #expect(throws: StorageError.self) { try survivor.lines() } }
            #expect(try survivor.drop([name]).count == 1)
        }
        #expect(try survivor.lines() == (fault == .flippedHeader ? ["line 1", "line 2", "line 3"] : ["line 1", "line 3"]))
        #expect(survivor.warnings() == [])
    }

    @Test func `acknowledged damage to a local WAL is not reported again`() async throws {
        let simulation = try SimulatedStore()
        for line in ["kept", "lost", "kept too"] {
            try await simulation.push([(1, line)])
            try simulation.kill()
        }
        let name = "wal/" + WALFormat.fileName(2)
        try simulation.disk.remove("d/" + name)
        try simulation.kill()
        #expect(simulation.warnings().first?.contains(name) == true)
        // What the flush thread does on its own.
        simulation.store.background.flushSealed()
        try simulation.drop([name])
        try simulation.kill()
        #expect(try simulation.warnings() == [] && simulation.lines() == ["kept", "kept too"])
    }

    @Test(arguments: [false, true]) func `a WAL file that is put back too late is kept for an import`(isCluster: Bool) async throws {
        let cluster = ManualCluster()
        let writer = try isCluster ? cluster.join() : SimulatedStore()
        for line in ["first", "restored", "last"] {
            try await writer.push([(1, line)])
            if !isCluster { try writer.kill() }
        }
        let name = try writer.objects.list("wal/").sorted()[1]
        let intact = try Damage.missing.apply(to: name, in: writer.objects)
        let node = try isCluster ? cluster.join() : writer
        if isCluster { try node.store.cluster.takeOver(writer.store.cluster.node) } else { try node.kill() }
        node.store.background.flushSealed()
        try node.objects.replace(name, with: intact)
        try node.store.collector.deleteFlushedWALs()
        let kept = try #require(try node.objects.list("wal-damaged/").first)
        #expect(node.events.contains { $0.message.contains("restored WAL file") && $0.values["kept"]?.hasSuffix(kept) == true })

        let scratch = try SimulatedStore()
        try scratch.objects.replace("wal/" + WALFormat.fileName(2), with: node.objects.open(kept).readAll())
        try scratch.kill(with: MemoryCatalog())
        #expect(try scratch.lines() == ["restored"])
    }

    @Test func `a merge waits until it fits above the disk reserve`() async throws {
        var options = SimulatedStore.options
        options.diskReserveBytes = 10 << 20
        let simulation = try SimulatedStore(options: options)
        for number in 0..<4 { try await simulation.flush("line \(number)", at: Int64(number)) }
        let bytes = simulation.store.metrics.segmentBytes
        for free in [0, options.diskReserveBytes, options.diskReserveBytes + bytes] {
            simulation.disk.setFree(free)
            #expect(try !simulation.merge() && simulation.storedObjects.count == 4)
        }
        simulation.disk.setFree(options.diskReserveBytes + 2 * bytes)
        #expect(try simulation.merge() && simulation.store.metrics.segments == 1 && simulation.store.metrics.mergeFailures == 0)
    }
}
