import Documents
import LogCatalog
import Logging
import Synchronization
import TestSupport
import Testing

@testable import Ruler

@Suite struct ImportTableTests {
    @Test func `an invalid record has no effect, and is logged once`() throws {
        let (folder, kept) = (TemporaryFolder(), RecordingLog.Lines())
        let log = Logger(label: "test") { _ in RecordingLog(kept: kept) }
        let store = DocumentStore(directory: folder.path, shared: nil)
        let table = ImportTable(store: store, log: log)
        var change = RuleChange()
        change.records.set(ImportRecord.key(tenant: "t", author: "1", selector: ""), to: "{")
        change.records.set(
            ImportRecord.key(tenant: "t", author: "2", selector: ""),
            to: ImportRecord.body(first: 1, last: 2, until: 3))
        try store.commit(change)
        for _ in 0..<3 { try store.reload() }
        let (validCount, lines) = (table.all(of: "t").count, kept.lines.withLock { $0 })
        #expect(validCount == 1)
        #expect(
            lines.count == 1 && lines[0].hasPrefix("error a row of the catalog is invalid")
                && lines[0].contains("imported_range/1/"))
    }
}
