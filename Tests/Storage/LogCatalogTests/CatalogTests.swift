import LogModel
import Migrations
import ObjectStores
import TestSupport
import Testing

@testable import LogCatalog

extension Catalog {
    /// The change, done; anything else is an error.
    func make(_ change: CatalogChange) throws(CatalogError) {
        switch commit(change) {
        case .done: break
        case .refused(let error), .unknown(let error): throw error
        }
    }
}

/// One suite for every catalog: what the protocol promises.
@Suite struct CatalogTests {
    enum Kind: String, CaseIterable, CustomTestStringConvertible {
        case memory, sqlite

        var testDescription: String { rawValue }
    }

    /// Calls `body` with a way to open the same catalog again and again.
    static func with(_ kind: Kind, _ body: (() throws -> any Catalog) throws -> Void) throws {
        switch kind {
        case .memory:
            let catalog = MemoryCatalog()
            try body { catalog }
        case .sqlite:
            let folder = TemporaryFolder()
            try body { try SQLiteCatalog(path: folder.path + "/catalog.sqlite") }
        }
    }

    static func record(_ id: UInt64, order: UInt64? = nil, tenant: String = "te'nant") -> SegmentRecord {
        SegmentRecord(
            id: id, tenant: tenant, order: order ?? id, level: 2, firstTime: .min, lastTime: .max, rows: 3, streams: 4, rawBytes: 5,
            storedBytes: 6, tailOffset: 7)
    }

    @Test(arguments: Kind.allCases) func `what is committed is there after opening again`(kind: Kind) throws {
        try Self.with(kind) { open in
            let first = try open()
            #expect(try first.load() == CatalogState())
            try first.make(CatalogChange(adding: [Self.record(1), Self.record(.max)], flushedLog: 12))
            if kind != .memory { first.close() }
            let second = try open()
            let state = try second.load()
            #expect(Set(state.segments) == [Self.record(1), Self.record(.max)])
            #expect(state.flushedLog == 12)
        }
    }

    @Test(arguments: Kind.allCases) func `a merge replaces its parts in one step, in arrival order`(kind: Kind) throws {
        try Self.with(kind) { open in
            let catalog = try open()
            try catalog.make(CatalogChange(adding: [Self.record(1), Self.record(2), Self.record(3)], flushedLog: 3))
            try catalog.make(CatalogChange(adding: [Self.record(9, order: 1)], removing: [1, 2]))
            let state = try catalog.load()
            #expect(state.segments.map(\.id) == [9, 3])
            #expect(state.flushedLog == 3, "only a flush moves the log's position")
        }
    }

    @Test(arguments: Kind.allCases) func `the log's position never goes back`(kind: Kind) throws {
        try Self.with(kind) { open in
            let catalog = try open()
            try catalog.make(CatalogChange(flushedLog: 5))
            try catalog.make(CatalogChange(flushedLog: 4))
            #expect(try catalog.load().flushedLog == 5)
        }
    }

    static func delete(_ id: String, created: Int64) -> DeleteRecord {
        DeleteRecord(id: id, tenant: "te'nant", query: #"{a="b"} |= "x""#, start: .min, end: .max, created: created)
    }

    @Test(arguments: Kind.allCases) func `requests to delete are kept in the order they came, change their state, and are forgotten`(
        kind: Kind
    ) throws {
        try Self.with(kind) { open in
            let first = try open()
            var change = CatalogChange()
            change.puttingDeletes = [Self.delete("b", created: 2), Self.delete("a", created: 1), Self.delete("c", created: 2)]
            try first.make(change)
            if kind != .memory { first.close() }
            let second = try open()
            #expect(
                try second.load().deletes == [Self.delete("a", created: 1), Self.delete("b", created: 2), Self.delete("c", created: 2)])
            var processed = Self.delete("b", created: 2)
            processed.state = .processed
            change = CatalogChange()
            change.puttingDeletes = [processed]
            change.removingDeletes = ["a"]
            try second.make(change)
            #expect(try second.load().deletes == [processed, Self.delete("c", created: 2)])
        }
    }

    @Test(arguments: [-1, 1, 2]) func `a version that no release wrote is rejected and kept`(version: Int) throws {
        let folder = TemporaryFolder()
        let path = folder.path + "/catalog.sqlite"
        try SQLiteCatalog(path: path).close()
        try Connection(path: path).execute("PRAGMA user_version=\(version)")
        let error = #expect(throws: CatalogError.self) { try SQLiteCatalog(path: path) }
        #expect(String(describing: error).contains("which no release has written"))
        #expect(try Connection(path: path).number("PRAGMA user_version") == version)
        withExtendedLifetime(folder) {}
    }

    @Test func `an id is not used twice, not even that of the last segment`() throws {
        let folder = TemporaryFolder()
        for catalog in [try SQLiteCatalog(path: folder.path + "/catalog.sqlite"), MemoryCatalog()] as [any Catalog] {
            try catalog.make(CatalogChange(adding: [Self.record(5)]))
            try catalog.make(CatalogChange(removing: [5]))
            #expect(try catalog.load().nextSegment == 6)
            var change = CatalogChange()
            change.reservingSegments = 100
            try catalog.make(change)
            try catalog.make(CatalogChange(adding: [Self.record(8)]))
            #expect(try catalog.load().nextSegment == 100)
        }
    }

    @Test func `a commit that fails changes nothing`() throws {
        let folder = TemporaryFolder()
        let catalog = try SQLiteCatalog(path: folder.path + "/catalog.sqlite")
        try catalog.make(CatalogChange(adding: [Self.record(1)], flushedLog: 1))
        // The second segment has an id that is taken.
        #expect(throws: CatalogError.self) {
            try catalog.make(CatalogChange(adding: [Self.record(2), Self.record(1)], removing: [], flushedLog: 9))
        }
        let state = try catalog.load()
        #expect(state.segments.map(\.id) == [1] && state.flushedLog == 1)
    }

    @Test(arguments: Kind.allCases) func `a change that does not fit is refused whole`(kind: Kind) throws {
        try Self.with(kind) { open in
            let catalog = try open()
            try catalog.make(CatalogChange(adding: [Self.record(1), Self.record(2)], flushedLog: 1))
            let before = try catalog.load()
            for change in [
                CatalogChange(adding: [Self.record(3), Self.record(1)], flushedLog: 9),
                CatalogChange(adding: [Self.record(3)], removing: [1, 7]),
                CatalogChange(removing: [1, 1]),
            ] {
                guard case .refused = catalog.commit(change) else {
                    Issue.record("\(change) was not refused")
                    continue
                }
                #expect(try catalog.load() == before && !change.isIn(before))
            }
        }
    }

    @Test func `a change is in a state when all of it is`() throws {
        var change = CatalogChange(adding: [Self.record(2)], removing: [1], flushedLog: 4)
        change.puttingDeletes = [Self.delete("a", created: 1)]
        change.removingDeletes = ["b"]
        var state = CatalogState()
        state.segments = [Self.record(1)]
        state.deletes = [Self.delete("b", created: 1)]
        #expect(!change.isIn(state))
        state = try state.applying(change)
        #expect(change.isIn(state))
        for spoil: (inout CatalogState) -> Void in [
            { $0.segments = [] }, { $0.segments.insert(Self.record(1)) }, { $0.flushedLog = 3 }, { $0.deletes = [] },
            { $0.deletes.append(Self.delete("b", created: 1)) },
        ] {
            var other = state
            spoil(&other)
            #expect(!change.isIn(other))
        }
    }

    @Test func `what a server writes can be read beside it, and reading makes no file`() throws {
        let folder = TemporaryFolder()
        let path = folder.path + "/catalog.sqlite"
        #expect(throws: CatalogError.self) { try SQLiteCatalog.read(path: path) }
        #expect(try SystemDisk().list(folder.path).isEmpty)
        let catalog = try SQLiteCatalog(path: path)
        for id in 1...3 as ClosedRange<UInt64> {
            try catalog.make(CatalogChange(adding: [Self.record(id)], flushedLog: id))
            #expect(try SQLiteCatalog.read(path: path) == catalog.load())
        }
    }

    @Test func `a file that is no catalog is refused by name`() throws {
        let folder = TemporaryFolder()
        let path = folder.path + "/catalog.sqlite"
        folder.write(
            "catalog.sqlite", "this is not a database, but long enough to be looked at as one ........................................")
        let error = #expect(throws: CatalogError.self) { try SQLiteCatalog(path: path) }
        #expect(error?.kind == .corrupt && error?.message.contains(path) == true)
    }

    @Test func `catalog_md has the tables that are made`() throws {
        let path = Repository.root + "/docs/format/catalog.md"
        let page = String(decoding: try SystemDisk().open(path).readAll(), as: UTF8.self)
        let lines = page.split(separator: "\n", omittingEmptySubsequences: false)
        let sql = lines.drop { $0 != "```sql" }.dropFirst().prefix { $0 != "```" }
        func words(_ lines: some Sequence<Substring>) -> [String] {
            lines.flatMap { line -> [String] in
                // A line that is a comment only has no words; SQL has no other use for "--".
                let characters = Array(line)
                let end = characters.indices.first { $0 + 1 < characters.count && characters[$0] == "-" && characters[$0 + 1] == "-" }
                return String(characters[..<(end ?? characters.count)]).split(separator: " ").map(String.init)
            }
        }
        #expect(words(sql) == words(SQLiteMigration.schema.split(separator: "\n")))
        #expect(!sql.isEmpty)
    }
}
