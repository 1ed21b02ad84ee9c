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

    /// Release 0.8.0 requires these names, and reads them in any order.
    @Test func `an entry keeps the members of its small records`() throws {
        let group = #""name":"g","namespace":"n","tenant":"t""#
        let key = #""id":"s","kind":"silence""#
        let text = """
            {"v":5,"id":"00000000000000ff","prev":"0000000000000001","at":"","what":"",
            "begin":{"about":"","continues":1,"keeps_log":true,"log":0,"node":2,
                "format":5,"records":{"retention_history":1}},
            "log":{"from":0,"of":2,"to":18446744073709551615},
            "delete":[{"created":1,"end":9223372036854775807,"id":"d","query":"q",
                "start":-9223372036854775808,"state":0,"tenant":"t"}],
            "rules":[{"body":"é\\u0000/","changed":0,\(group)}],"rules_gone":[{\(group)}],
            "rules_state":[{"body":"",\(group)}],"rules_state_edit":[[{\(group)},"p",300]],
            "records":[{"body":"b",\(key),"must_understand":false,"tenant":"","version":1}],
            "records_gone":[{\(key),"tenant":"t"}]}
            """
        let stored = ChecksummedJSON.encode(try JSONValue(parsing: text))
        let recoded = try JournalEntry(parsing: stored, number: 1).text
        #expect(String(decoding: recoded, as: UTF8.self) == String(decoding: stored, as: UTF8.self))
    }

    @Test func `a record that must be understood stops readers and rebuilds`() throws {
        let stored = try ForeignJournal(at: .current)
        let key = CatalogRecord.Key(.silence, tenant: "t", id: "s")
        let record = CatalogRecord(key: key, version: 2, mustUnderstand: true, body: "b")
        var state = stored.catalog.state
        state.records[key] = record
        try stored.append(#""records":[\#(JSONValue(record: record).text)]"#)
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
