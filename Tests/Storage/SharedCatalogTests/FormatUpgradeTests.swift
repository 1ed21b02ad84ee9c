import LogCatalog
import LogModel
import TestSupport
import Testing

@testable import SharedCatalog

/// Shared catalogs of the releases before 0.8.0.
@Suite struct FormatUpgradeTests {
    private static let levels: [FormatLevel] = [.initial, .lifecycle, .segmentSummaries, .records]
    private static let silence = CatalogRecord.Key(.silence, tenant: "t", id: "s")
    private static let oldName = #""tenant":"t","namespace":"","name":"silence/s""#

    /// Node 1 has flushed its WAL up to file 7, and is still listed.
    private static func cluster(at level: FormatLevel) throws -> ForeignJournal {
        let stored = try ForeignJournal(at: level)
        let about = level >= .records ? #""old","format":4"# : #""old format=\#(level.rawValue)""#
        try stored.append(#""begin":{"node":1,"about":\#(about)}"#)
        try stored.append(#""node":1,"seq":1,"log":{"of":1,"from":0,"to":7}"#)
        try stored.journal.beat(1, "1")
        _ = try stored.catalog.load()
        return stored
    }

    private static func stoppedNodes(of catalog: JournalCatalog, while event: () -> Void = {})
        throws(CatalogError) -> Set<UInt64>
    {
        var pauses = 0
        return try catalog.stoppedNodes {
            pauses += 1
            if pauses == 3 { event() }
            return pauses <= 4
        }
    }

    @Test(arguments: levels) func `nothing is written at an earlier level`(level: FormatLevel)
        throws
    {
        let stored = try Self.cluster(at: level)
        let before = try stored.contents()
        let error = #expect(throws: CatalogError.self) { try stored.catalog.begin(about: "new") }
        #expect(error?.message.contains("stop all nodes") == true)
        #expect(try !stored.catalog.upgradeIfPossible(storeID: 7))
        #expect(try stored.contents() == before)
    }

    @Test(arguments: levels) func `a running node is named`(level: FormatLevel) throws {
        let stored = try Self.cluster(at: level)
        let error = #expect(throws: CatalogError.self) {
            try Self.stoppedNodes(of: stored.catalog) { try? stored.journal.beat(1, "2") }
        }
        #expect(error?.kind == .incompatible)
        #expect(error?.message.contains("node 1 on old is running") == true)
    }

    @Test(arguments: levels) func `a killed node keeps its WAL, and holds nothing back`(
        level: FormatLevel
    ) throws {
        let stored = try Self.cluster(at: level)
        let (first, second) = (stored.catalog, try stored.reopened())
        let stopped = try Self.stoppedNodes(of: first)
        for catalog in [first, second, first] { try catalog.upgrade(fencing: stopped, storeID: 7) }
        let state = try stored.reopened().state
        #expect(state.number == 3 && state.format == .current && state.lifecycle.storeID == 7)
        #expect(try stored.journal.pointer()?.checkpoint == 3)
        try first.begin(about: "new")
        #expect(
            try first.load().others == [
                OtherServer(node: 1, address: "", flushedLog: 7, keepsLog: false)
            ])
        let key = CatalogRecord.Key(.credential, tenant: "", id: "revision")
        try stored.commit(CatalogRecord(key: key, body: "1")).get()
    }

    @Test func `an upgrade whose checkpoint was not written holds`() throws {
        let stored = try Self.cluster(at: .lifecycle)
        try stored.append(#""fence":true"#, at: .current)
        let catalog = try stored.reopened()
        try catalog.upgrade(fencing: Self.stoppedNodes(of: catalog), storeID: 7)
        try catalog.begin(about: "new")
        #expect(catalog.state.number == 4 && catalog.state.nodes.keys.sorted() == [1, 2])
    }

    @Test func `a node that joins just before the upgrade prevents it`() throws {
        let stored = try Self.cluster(at: .initial)
        let stopped = try Self.stoppedNodes(of: stored.catalog)
        try stored.append(#""begin":{"node":2,"about":"late"}"#)
        let before = try stored.contents()
        let error = #expect(throws: CatalogError.self) {
            try stored.catalog.upgrade(fencing: stopped, storeID: 7)
        }
        #expect(error?.message.contains("node 2 on late is running") == true)
        #expect(try stored.contents() == before)
    }

    @Test(arguments: [
        #""rules_gone":[{\#(oldName)}]"#, #""rules_state":[{\#(oldName),"body":""}]"#,
    ])
    func `documents in rule state are records`(removal: String) throws {
        let stored = try Self.cluster(at: .segmentSummaries)
        try stored.append(#""rules_state":[{\#(Self.oldName),"body":"old body"}]"#)
        try stored.append(#""rules_state_edit":[[{\#(Self.oldName)},"new",5]]"#)
        #expect(try stored.catalog.rules().bodies(of: .silence) == [Self.silence: "new body"])
        try stored.append(removal)
        #expect(try stored.catalog.rules() == RuleState())
    }

    @Test func `a checkpoint is converted like the entries`() throws {
        let request = #""tenant":"t","query":"redact v1 e30=","start":0,"end":1,"created":1"#
        let text = """
            {"v":3,"number":9,"next_node":2,"log":0,"segments":0,"lifecycle":{"retention":"{}"}}
            {"node":{"node":1,"seq":1,"log":7,"about":"old rewrites=1 format=3"}}
            {"delete":{"id":"a",\(request),"state":0}}
            {"rules_state":{\(Self.oldName),"body":"b"}}
            {"rules_state":{"tenant":"t","namespace":"n","name":"silence/g","body":"state"}}
            """
        let state = try Checkpoint.decode(Checkpoint.gzip(text), Checkpoint.name(9))
        #expect(state.lifecycle.retention == "{}" && Array(state.memories.values) == ["state"])
        #expect(state.deletes["a"]?.kind == .redaction && state.deletes["a"]?.query == "{}")
        #expect(Array(state.records.values) == [CatalogRecord(key: Self.silence, body: "b")])
        #expect(state.nodes[1]?.abilities == NodeAbilities(format: 3, records: ["redaction": 1]))
    }

    @Test func `redactions, retention and abilities are the same after the upgrade`() throws {
        let stored = try Self.cluster(at: .segmentSummaries)
        try stored.append(
            #""begin":{"node":2,"about":"b records=credential:1 rewrites=1 format=4"}"#)
        let request = #""tenant":"t","query":"redact v1 e30=","start":0,"end":1,"created":1"#
        try stored.append(
            #""delete":[{"id":"a-history",\#(request),"state":0}],"lifecycle":{"retention":"{}"}"#)
        let before = try stored.catalog.load()
        let redaction = DeleteRecord(
            id: "a-history", tenant: "t", query: "{}", start: 0, end: 1, created: 1,
            kind: .redaction, parent: "a")
        #expect(before.deletes == [redaction] && before.lifecycle.retention == "{}")
        let node = stored.catalog.state.nodes[2]
        #expect(node?.about == "b")
        #expect(
            node?.abilities == NodeAbilities(format: 4, records: ["credential": 1, "redaction": 1]))
        try stored.catalog.upgrade(fencing: [1, 2], storeID: 7)
        let after = try stored.reopened().state
        #expect(after == stored.catalog.state && after.nodes[2] == node)
        #expect(Array(after.deletes.values) == [redaction] && after.lifecycle.retention == "{}")
    }
}
