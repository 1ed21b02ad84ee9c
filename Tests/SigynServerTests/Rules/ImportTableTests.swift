import LogCatalog
import Logging
import Synchronization
import TestSupport
import Testing

@testable import Ruler

@Suite struct ImportTableTests {
    @Test func `an invalid record has no effect, and is one warning`() {
        let (folder, kept) = (TemporaryFolder(), RecordingLog.Lines())
        let log = Logger(label: "test") { _ in RecordingLog(kept: kept) }
        let table = ImportTable(store: RuleStore(directory: folder.path, shared: nil), log: log)
        var state = RuleState()
        state.memories[ImportRecord.key(tenant: "t", author: "1", selector: "")] = "{"
        state.memories[ImportRecord.key(tenant: "t", author: "2", selector: "")] = ImportRecord.body(first: 1, last: 2, until: 3)
        for _ in 0..<3 { table.follow(state) }
        let (validCount, lines) = (table.all(of: "t").count, kept.lines.withLock { $0 })
        #expect(validCount == 1)
        #expect(lines == ["warning a stored import record is invalid, and has no effect import/1/ t"])
    }
}
