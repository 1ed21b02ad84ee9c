import LogCatalog
import LogModel
import Synchronization
import TestSupport
import Testing

@testable import SharedCatalog

/// A damaged journal is never read as a shorter or different one.
@Suite struct JournalDamageTests {
    private let bytes = MemoryBytes()
    private var journal: BucketJournal { BucketJournal(bytes) }

    static func flush(_ id: UInt64) -> CatalogChange {
        let record = SegmentRecord(
            id: id, tenant: "t", order: id, level: 0, firstTime: 1, lastTime: 9, rows: 7, streams: 2, rawBytes: 900, storedBytes: 300,
            tailOffset: 200)
        return CatalogChange(adding: [record], flushedLog: id)
    }

    private static func name(_ entry: UInt64) -> String { "catalog/journal/\(BucketJournal.digits(entry)).json" }

    /// Entry 1 begins a node, and entry n flushes segment n.
    @discardableResult
    private func write(through last: UInt64, checkpointsEvery: UInt64 = 512) throws -> JournalCatalog {
        let catalog = try JournalCatalog.open(journal, bytes, clock: .system, checkpointsEvery: checkpointsEvery)
        try catalog.begin(about: "test")
        for id in 2...last { try catalog.commit(Self.flush(id)).get() }
        return catalog
    }

    /// Reads the catalog as a starting node does.
    private func read() throws(CatalogError) -> JournalCatalog {
        let catalog = try JournalCatalog.open(journal, bytes, clock: .system, first: nil)
        try catalog.verifyComplete(through: catalog.highestNumber())
        return catalog
    }

    private func expectNeedsRebuild(_ sourceLocation: SourceLocation = #_sourceLocation, _ body: () throws -> Void) {
        let error = #expect(throws: CatalogError.self, sourceLocation: sourceLocation) { try body() }
        #expect(error?.kind == .corrupt && error?.message.contains("sigyn catalog rebuild") == true, sourceLocation: sourceLocation)
    }

    @Test(.slow, arguments: [name(3), Checkpoint.name(2), "catalog/pointer.json"])
    func `every flipped bit is detected or harmless`(name: String) throws {
        try write(through: 3, checkpointsEvery: 2)
        let (expected, intact) = (try read().state, try #require(try bytes.get(name)).bytes)
        var detected = 0
        // Every seventh bit still reaches each byte.
        let bits = Array(stride(from: 0, to: intact.count * 8, by: SeededRandom.isThorough ? 1 : 7))
        for bit in bits {
            var damaged = intact
            damaged[bit / 8] ^= 1 << (bit % 8)
            _ = try bytes.put(name, damaged, .always)
            do throws(CatalogError) {
                let state = try read().state
                #expect(state == expected, "bit \(bit)")
            } catch {
                #expect(error.kind == .corrupt, "bit \(bit): \(error)")
                detected += 1
            }
        }
        #expect(detected * 8 > bits.count * 7)
    }

    enum Loss: CaseIterable { case deleted, emptied, truncated, duplicate, foreign }

    @Test(arguments: Loss.allCases) func `a lost or replaced entry is detected, and a rebuild keeps the others`(loss: Loss) throws {
        let running = try write(through: 5)
        let other = JournalDamageTests()
        try other.write(through: 5)
        let replacement: [UInt8]? =
            switch loss {
            case .deleted: nil
            case .emptied: []
            case .truncated: try bytes.get(Self.name(3))?.bytes.dropLast(20)
            case .duplicate: try bytes.get(Self.name(2))?.bytes
            case .foreign: try other.bytes.get(Self.name(3))?.bytes
            }
        try bytes.delete(Self.name(3))
        if let replacement { _ = try bytes.put(Self.name(3), replacement, .always) }
        expectNeedsRebuild { _ = try read() }

        let rebuild = try JournalRebuild(journal, bytes)
        #expect(Set(rebuild.salvaged.segments.map(\.id)).subtracting([3]) == [2, 4, 5])
        #expect(!rebuild.unreadable.isEmpty, "the operator learns that changes may be lost")
        let found = CatalogChange(adding: Self.flush(3).adding.filter { !rebuild.salvaged.segments.contains($0) })
        try rebuild.install(found, unflushedWALs: [1: 5], highestNode: 7, onlyIfAbsent: false, now: 0)
        let rebuilt = try read()
        try rebuilt.begin(about: "after")
        #expect(try rebuilt.load().segments.map(\.id) == [2, 3, 4, 5] && rebuilt.node > 7)
        #expect(
            try rebuilt.load().others == [
                OtherServer(node: 1, address: "", flushedLog: 5, keepsLog: false, isFenced: true)
            ])
        #expect(running.commit(Self.flush(6)) != .done, "a node from before the rebuild is fenced")
        #expect(try rebuilt.load().segments.count == 4)
    }

    @Test(arguments: [false, true]) func `a running node notices that its last entry was rolled back`(isReused: Bool) throws {
        let running = try write(through: 4)
        try running.verifyHistory()
        try bytes.delete(Self.name(4))
        if isReused { try read().begin(about: "after the restore") }
        expectNeedsRebuild { try running.verifyHistory() }
    }

    @Test(arguments: [1, 5]) func `checkpoints after a rollback do not hide it from a running node`(entries: Int) throws {
        let running = try write(through: 4)
        try bytes.delete(Self.name(4))
        let other = try JournalCatalog.open(journal, bytes, clock: .system, first: nil, checkpointsEvery: 2)
        for _ in 0..<entries { try other.begin(about: "after the restore") }
        expectNeedsRebuild {
            try running.verifyHistory()
            _ = try running.load()
        }
    }

    @Test func `a rebuild falls back to the previous checkpoint, and keeps rules, requests and retirements`() throws {
        let catalog = try write(through: 5, checkpointsEvery: 4)
        var (change, rules) = (CatalogChange(), RuleChange())
        change.retire(Self.flush(2).adding, .expired, at: 5)
        change.puttingDeletes = [DeleteRecord(id: "d", tenant: "t", query: "{}", start: 1, end: 2, created: 3)]
        rules.putting = [RuleGroupRecord(RuleGroupRecord.Key(tenant: "t", namespace: "n", name: "g"), body: "b", changed: 1)]
        for outcome in [catalog.commit(change), catalog.commit(rules), catalog.commit(Self.flush(8))] { try outcome.get() }
        _ = try bytes.put(Checkpoint.name(8), [1, 2, 3], .always)
        expectNeedsRebuild { _ = try read() }
        let rebuild = try JournalRebuild(journal, bytes)
        #expect(rebuild.unreadable == [Checkpoint.name(8)])
        #expect(rebuild.salvaged == catalog.state.catalog(of: 0) && rebuild.rules.groups == rules.putting)
    }

    @Test(arguments: ["catalog/checkpoints/", "catalog/pointer.json", "If-Match"])
    func `a failed checkpoint is reported, and does not fail the commit`(failing: String) throws {
        let (isOn, failures) = (Monitor(false), Monitor(0))
        let stored = MemoryBytes { name in isOn.withLock { $0 } && name.hasPrefix(failing) ? .fails : nil }
        let bytes = NonconformingBytes(bytes: stored, flaw: failing == "If-Match" ? .rejectsIfMatch : nil)
        let catalog = try JournalCatalog.open(BucketJournal(bytes), bytes, clock: .system, checkpointsEvery: 4)
        catalog.writeCheckpoints(inBackground: false) { _ in failures.change { $0 += 1 } }
        try catalog.begin(about: "test")
        isOn.change { $0 = true }
        for id in 2...12 as ClosedRange<UInt64> { #expect(catalog.commit(Self.flush(id)) == .done) }
        #expect(failures.withLock { $0 } == 3)
        #expect(try JournalCatalog.open(BucketJournal(bytes), bytes, clock: .system).load().segments.count == 11)
    }
}
