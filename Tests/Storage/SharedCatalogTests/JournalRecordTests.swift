import LogCatalog
import LogModel
import TestSupport
import Testing

@testable import SharedCatalog

/// A cluster at level 3. Node 1 runs 0.6.0, and node 2 this release.
@Suite struct JournalRecordTests {
    private static let silence = CatalogRecord.Key(.silence, tenant: "t", id: "s")
    private static let oldName = #""tenant":"t","namespace":"","name":"silence/s""#

    private let bytes = MemoryBytes()
    private let journal: BucketJournal
    private let catalog: JournalCatalog

    init() throws {
        journal = BucketJournal(bytes)
        var first = JournalState()
        first.format = .segmentSummaries
        catalog = try JournalCatalog.open(journal, bytes, clock: .system, first: first)
        try append(#""begin":{"node":1,"about":"old (0.6.0) rewrites=1 format=3"}"#)
        try catalog.begin(about: "new")
    }

    /// Writes an entry as another release would.
    private func append(_ members: String) throws {
        _ = try catalog.load()
        let state = catalog.state
        let chain = #""id":"\#(state.number + 1)","prev":"\#(JournalEntry.hex(state.lastEntry))""#
        let json = try JSONValue(parsing: #"{"v":\#(state.format.rawValue),\#(chain),\#(members)}"#)
        let label = JournalLabel(at: "", node: 0, what: "")
        _ = try journal.put(ChecksummedJSON.encode(json), at: state.number + 1, label)
    }

    private func lastEntry() throws -> JSONValue {
        try JSONValue(parsing: #require(try journal.entries(behind: 0).last).text)
    }

    private func upgrade() throws {
        try catalog.forget(1)
        #expect(try catalog.upgradeIfPossible(storeID: 7))
    }

    private func commit(_ record: CatalogRecord) -> CommitOutcome {
        var change = RuleChange()
        change.records.put(record)
        return catalog.commit(change)
    }

    private func expectRoundTrips() throws {
        let state = catalog.state
        #expect(try JournalCatalog.open(journal, bytes, clock: .system).state == state)
        #expect(
            try Checkpoint.decode(Checkpoint.encode(state), Checkpoint.name(state.number)) == state)
    }

    @Test func `the earlier forms are written until the level rises`() throws {
        #expect(
            try lastEntry()["begin"]?["about"]?.string?.hasSuffix(" rewrites=1 format=5") == true)
        try commit(CatalogRecord(key: Self.silence, body: "b")).get()
        #expect(try lastEntry()["rules_state"]?.text == #"[{\#(Self.oldName),"body":"b"}]"#)
        var change = CatalogChange()
        change.lifecycle.retention = "{}"
        change.puttingDeletes = [
            DeleteRecord(
                id: "a", tenant: "t", query: "{}", start: 0, end: 1, created: 1, kind: .redaction)
        ]
        try catalog.commit(change).get()
        #expect(try lastEntry()["delete"]?[0]?["query"]?.string == "redact v1 e30=")
        try expectRoundTrips()

        try upgrade()
        try catalog.commit(change).get()
        let entry = try lastEntry()
        #expect(entry.list("records") { $0["kind"]?.string } == ["redaction", "retention_history"])
        #expect(entry["delete"] == nil && entry["lifecycle"] == nil)
        try expectRoundTrips()
    }

    @Test(arguments: [
        #""rules_gone":[{\#(oldName)}]"#, #""rules_state":[{\#(oldName),"body":""}]"#,
    ])
    func `an earlier node edits and removes records`(removal: String) throws {
        try commit(CatalogRecord(key: Self.silence, body: "old body")).get()
        try append(#""rules_state_edit":[[{\#(Self.oldName)},"new",5]]"#)
        #expect(try catalog.rules().bodies(of: .silence) == [Self.silence: "new body"])
        try append(removal)
        #expect(try catalog.rules() == RuleState())
    }

    @Test func `a node before 0.6.0 is known to lack redactions`() throws {
        try append(#""begin":{"node":3,"about":"older (0.5.0) format=3"}"#)
        _ = try catalog.load()
        #expect(catalog.state.node(unableToRead: "redaction", version: 1) == 3)
    }

    @Test func `a node before 0.8.0 is known to lack outcomes`() throws {
        #expect(try catalog.load().others.map(\.readsOutcomes) == [false])
        try upgrade()
        try append(#""begin":{"node":3,"about":"0.7.0","format":4,"records":{"redaction":1}}"#)
        #expect(try catalog.load().others.map(\.readsOutcomes) == [false])
        #expect(NodeAbilities.current.readsOutcomes)
    }

    @Test(arguments: ["silence", "future"])
    func `a newer record is written only when no node would lose it or stop`(kind: String) throws {
        let key = CatalogRecord.Key(kind: kind, tenant: "t", id: "s")
        var record = CatalogRecord(key: key, version: 2, mustUnderstand: false, body: "b")
        #expect("\(commit(record))".contains("until all nodes are upgraded"))
        try upgrade()
        try commit(record).get()
        try expectRoundTrips()
        #expect(try catalog.rules().records == [key: record])
        #expect(try catalog.rules().bodies(of: .silence).isEmpty)
        record.mustUnderstand = true
        #expect("\(commit(record))".contains("until node 2 is upgraded"))
    }

    @Test func `a record that must be understood stops readers and rebuilds`() throws {
        try upgrade()
        let record = CatalogRecord(key: Self.silence, version: 2, mustUnderstand: true, body: "b")
        var state = catalog.state
        state.records[record.key] = record
        try append(#""records":[\#(record.json.text)]"#)
        let readers: [() throws -> Void] = [
            { _ = try catalog.load() },
            { _ = try JournalRebuild(journal, bytes) },
            { _ = try Checkpoint.decode(Checkpoint.encode(state), Checkpoint.name(state.number)) },
        ]
        for read in readers {
            let error = #expect(throws: CatalogError.self) { try read() }
            #expect(error?.kind == .incompatible)
            #expect(error?.message.contains(#""silence", version 2"#) == true)
        }
    }
}
