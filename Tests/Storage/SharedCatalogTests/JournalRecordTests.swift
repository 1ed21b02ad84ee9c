import LogCatalog
import LogModel
import TestSupport
import Testing

@testable import SharedCatalog

@Suite struct JournalRecordTests {
    @Test(arguments: ["silence", "future"])
    func `a newer record is written only when no node would stop`(kind: String) throws {
        let stored = try ForeignJournal(at: .current)
        try stored.catalog.begin(about: "new")
        let key = CatalogRecord.Key(kind: kind, tenant: "t", id: "s")
        var record = CatalogRecord(key: key, version: 2, mustUnderstand: false, body: "b")
        try stored.commit(record).get()
        let state = stored.catalog.state
        #expect(try stored.reopened().state == state)
        #expect(
            try Checkpoint.decode(Checkpoint.encode(state), Checkpoint.name(state.number)) == state)
        #expect(try stored.catalog.rules().records == [key: record])
        #expect(try stored.catalog.rules().bodies(of: .silence).isEmpty)
        record.mustUnderstand = true
        #expect("\(stored.commit(record))".contains("until node 1 is upgraded"))
    }

    @Test func `a record that must be understood stops readers and rebuilds`() throws {
        let stored = try ForeignJournal(at: .current)
        let key = CatalogRecord.Key(.silence, tenant: "t", id: "s")
        let record = CatalogRecord(key: key, version: 2, mustUnderstand: true, body: "b")
        var state = stored.catalog.state
        state.records[key] = record
        try stored.append(#""records":[\#(record.json.text)]"#)
        let readers: [() throws -> Void] = [
            { _ = try stored.catalog.load() },
            { _ = try JournalRebuild(stored.journal, stored.bytes) },
            { _ = try Checkpoint.decode(Checkpoint.encode(state), Checkpoint.name(state.number)) },
        ]
        for read in readers {
            let error = #expect(throws: CatalogError.self) { try read() }
            #expect(error?.kind == .incompatible)
            #expect(error?.message.contains(#""silence", version 2"#) == true)
        }
    }
}
