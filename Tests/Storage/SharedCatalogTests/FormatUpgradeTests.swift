import LogCatalog
import LogModel
import TestSupport
import Testing

@testable import SharedCatalog

/// A cluster with nodes of 0.2.0, which skips an entry without an `id`, stops at one whose `v` is not 1, and ignores unknown members.
@Suite struct FormatUpgradeTests {
    private let bytes = MemoryBytes()
    private let journal: BucketJournal
    private let catalog: JournalCatalog

    /// Node 1 is old, node 2 is ours.
    init() throws {
        journal = BucketJournal(bytes)
        var first = JournalState()
        first.format = .initial
        catalog = try JournalCatalog.open(journal, bytes, clock: .system, first: first, checkpointsEvery: 4)
        try joinOldNode(1)
        try catalog.begin(about: "new")
    }

    private func joinOldNode(_ node: UInt64) throws {
        let text = #"{"v":1,"id":"00000000000000a\#(node)","at":"","what":"begin","begin":{"node":\#(node),"about":"host (0.1.0)"}}"#
        _ = try journal.put(Array(text.utf8), at: (journal.numbers().last ?? 0) + 1, JournalLabel(at: "", node: 0, what: ""))
    }

    private func entries(after number: UInt64 = 0) throws -> [JSONValue] {
        try journal.entries(behind: number).map { try JSONValue(parsing: $0.text) }
    }

    private func merge(_ source: UInt64, into id: UInt64) -> CatalogChange {
        var change = CatalogChange(adding: JournalDamageTests.flush(id).adding)
        change.retire(JournalDamageTests.flush(source).adding, .replaced, at: 1)
        return change
    }

    @Test func `while an old node is a member everything is written as it reads it`() throws {
        for change in [JournalDamageTests.flush(1), merge(1, into: 2), JournalDamageTests.flush(3)] {
            #expect(try catalog.commit(change) == .done && !catalog.upgradeIfPossible(storeID: 7))
        }
        let known: Set = ["v", "id", "at", "what", "node", "seq", "begin", "log", "add", "remove"]
        #expect(try entries().count == 5)
        for entry in try entries() {
            #expect(entry["v"]?.integer == 1 && entry["id"]?.string.flatMap { UInt64($0, radix: 16) } != nil)
            let added = try #require(entry.object).map(\.name).filter { !known.contains($0) }
            #expect(added == [] || added == ["crc"])
        }
        let checkpoint = try Checkpoint.decode(#require(try bytes.get(Checkpoint.name(4))).bytes, Checkpoint.name(4))
        #expect(checkpoint.format == .initial && checkpoint.lifecycle == Lifecycle() && checkpoint.segments.map(\.id) == [2])
    }

    @Test func `the level rises when the last old node has left, with an entry that stops an old one`() throws {
        try catalog.commit(JournalDamageTests.flush(1)).get()
        try catalog.forget(1)
        let number = catalog.state.number
        #expect(try catalog.upgradeIfPossible(storeID: 7) && !catalog.upgradeIfPossible(storeID: 7))
        try catalog.commit(merge(1, into: 2)).get()
        #expect(try entries(after: number).map { $0["id"]?.string != nil ? $0["v"]?.integer : nil } == [5, 5])
        let state = try JournalCatalog.open(journal, bytes, clock: .system).load()
        #expect(state.format == .current && state.lifecycle.storeID == 7 && state.lifecycle.retired.keys.sorted() == [1])
    }

    @Test func `a node that reads level 2 holds the catalog at that level`() throws {
        let bytes = MemoryBytes()
        let journal = BucketJournal(bytes)
        var first = JournalState()
        first.format = .lifecycle
        let catalog = try JournalCatalog.open(journal, bytes, clock: .system, first: first)
        let text = #"{"v":2,"id":"00000000000000a1","prev":"0000000000000000","begin":{"node":1,"about":"host (0.3.0) format=2"}}"#
        let entry = ChecksummedJSON.encode(try JSONValue(parsing: Array(text.utf8)))
        _ = try journal.put(entry, at: (journal.numbers().last ?? 0) + 1, JournalLabel(at: "", node: 0, what: ""))
        try catalog.begin(about: "new")
        #expect(try !catalog.upgradeIfPossible(storeID: 7) && catalog.load().format.segmentVersion == 5)
        try catalog.forget(1)
        #expect(try catalog.upgradeIfPossible(storeID: 7) && catalog.load().format.segmentVersion == 8)
    }

    @Test func `an old node that joins just before the upgrade prevents it`() throws {
        try catalog.forget(1)
        try joinOldNode(3)
        #expect(try !catalog.upgradeIfPossible(storeID: 7))
        #expect(try catalog.load().format == .initial && entries().allSatisfy { $0["v"]?.integer == 1 })
    }
}
