import LogCatalog
import LogModel
import ObjectStores
import TestSupport
import Testing

@testable import LogSnapshots
@testable import LogStorage

/// A data folder as the first release left it when it was killed: catalog 3 with SQLite's own log, segment 3, log 1. It must open for ever.
@Suite struct ReleasedFolderTests {
    /// A copy, since opening changes it.
    private static func copy() throws -> TemporaryFolder {
        let folder = TemporaryFolder()
        let disk = SystemDisk()
        for path in ["wal", "segments"] { try disk.makeDirectory(folder.path + "/data/" + path) }
        for file in ["catalog.sqlite", "catalog.sqlite-wal", "wal/0000000000000002.wal", "segments/0000000000000001.seg"] {
            try disk.copy(Checkout.root + "/Tests/Storage/LogStorageTests/Fixtures/released/" + file, to: folder.path + "/data/" + file)
        }
        return folder
    }

    private static var rows: [Row] {
        let inLog = Row(
            labels: Labels([Label("app", "fixture"), Label("stream", "log")]), time: 1_700_000_003_000_000_000,
            line: Array("only in the log".utf8), metadata: [Label("trace_id", "7")])
        return (FormatDocsTests.fixtureRows + [inLog]).sorted()
    }

    @Test func `what the release stored is there, with its request to delete, and can be merged and written to`() async throws {
        let folder = try Self.copy()
        var options = StoreTests.options()
        options.mergeSegmentsMin = 2
        for _ in 0..<2 {
            let store = try StoreTests.open(folder, options)
            #expect(try store.snapshot(tenant: "fake").rows().sorted() == Self.rows)
            let deletes = try store.erasure.deletes()
            #expect(deletes.map(\.query) == [#"{app="fixture",stream="2"} |= "line 39""#] && deletes[0].state == .received)
            try store.close()
        }
        let store = try StoreTests.open(folder, options)
        while try store.merger.mergeSome() {}
        #expect(try store.snapshot(tenant: "fake").rows().sorted() == Self.rows)
    }

    @Test func `without its catalog the segments and the log are enough`() async throws {
        let folder = try Self.copy()
        for file in ["catalog.sqlite", "catalog.sqlite-wal"] { try SystemDisk().remove(folder.path + "/data/" + file) }
        for _ in 0..<2 {
            let store = try StoreTests.open(folder)
            #expect(try store.snapshot(tenant: "fake").rows().sorted() == Self.rows)
            try store.close()
        }
    }
}
