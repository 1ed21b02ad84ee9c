import LogCatalog
import LogModel
import TestSupport
import Testing

@testable import SharedCatalog

@Suite struct JournalPurgeTests {
    private let bytes = MemoryBytes()

    private func start() throws -> JournalCatalog {
        let catalog = try JournalCatalog.open(BucketJournal(bytes), bytes, clock: .system)
        try catalog.begin(about: "test")
        return catalog
    }

    private func holders(of text: String) throws -> [String] {
        try bytes.list("").filter { name in
            let stored = try bytes.get(name)?.bytes ?? []
            guard name.hasPrefix(Checkpoint.prefix) else {
                return String(decoding: stored, as: UTF8.self).contains(text)
            }
            return try Checkpoint.decode(stored, name).deletes.values.contains {
                $0.query.contains(text)
            }
        }
    }

    @Test(arguments: [false, true])
    func `an ended redaction request leaves the journal, also across restarts`(isCancelled: Bool)
        throws
    {
        let catalog = try start()
        var change = CatalogChange()
        change.puttingDeletes = [
            DeleteRecord(
                id: "a", tenant: "t", query: "secret", start: 0, end: 1, created: 1,
                kind: .redaction)
        ]
        try catalog.commit(change).get()
        try JournalStorage(journal: BucketJournal(bytes), bytes: bytes).checkpoint(catalog.state)
        if isCancelled {
            change.puttingDeletes = []
            change.removingDeletes = ["a"]
        } else {
            change.puttingDeletes[0].state = .processed
            change.puttingDeletes[0].query = "done"
        }
        try catalog.commit(change).get()
        #expect(try holders(of: "secret").count == 2)

        for _ in 0..<2 { try start().purgeEndedRedactions() }
        #expect(try holders(of: "secret") == [])
        let checkpoints = try bytes.list(Checkpoint.prefix)
        try start().purgeEndedRedactions()
        #expect(try bytes.list(Checkpoint.prefix) == checkpoints)
        #expect(try catalog.load().deletes == change.puttingDeletes)
    }
}
