import LogModel
import ObjectStores
import TestSupport
import Testing

@testable import LogCatalog

@Suite struct SQLiteChecksumTests {
    private let folder = TemporaryFolder()
    private var path: String { folder.path + "/catalog.sqlite" }
    private static let key = RuleGroupRecord.Key(tenant: "t", namespace: "n", name: "g")

    /// Puts a row into every table that the version has, with each kind of statement.
    private func fill(version: Int = SQLiteCatalog.schemaVersion) throws -> (state: CatalogState, rules: RuleState) {
        let catalog = try SQLiteCatalog(path: path)
        defer { catalog.close() }
        var (change, rules) = (CatalogChange(adding: (1...3).map { CatalogTests.record($0) }, flushedLog: 3), RuleChange())
        change.puttingDeletes = [CatalogTests.delete("a", created: 1), CatalogTests.delete("b", created: 2)]
        if version >= 4 {
            change.adding[1].place = SegmentRecord.Place(object: 1, offset: 6, objectBytes: 12)
            (rules.putting, rules.remembering) = ([RuleGroupRecord(Self.key, body: "body", changed: 1)], [Self.key: "memory"])
        }
        var later = CatalogChange(removing: [3], flushedLog: 4)
        (later.puttingDeletes, later.removingDeletes) = ([CatalogTests.delete("a", created: 5)], ["b"])
        if version >= 5 {
            later.lifecycle.retiring = [Retirement(CatalogTests.record(3), .expired, at: 9)]
            later.lifecycle.damagedWAL = [WALDamage(name: "wal/1", extent: nil, at: 2)]
            (later.lifecycle.storeID, later.lifecycle.retention, later.isExternal) = (7, version >= 7 ? "{}" : nil, true)
        }
        for outcome in [catalog.commit(change), catalog.commit(rules), catalog.commit(rules), catalog.commit(later)] { try outcome.get() }
        let state = try catalog.load()
        #expect(state == (try CatalogState().applying(change).applying(later)))
        return (state, try catalog.rules())
    }

    private func expectCorrupt(_ sourceLocation: SourceLocation = #_sourceLocation) {
        for read in [{ try SQLiteCatalog.read(path: path) }, { try SQLiteCatalog(path: path).load() }] as [() throws -> CatalogState] {
            let error = #expect(throws: CatalogError.self, sourceLocation: sourceLocation) { try read() }
            #expect(error?.kind == .corrupt && error?.message.contains("sigyn catalog rebuild") == true, sourceLocation: sourceLocation)
        }
    }

    @Test(arguments: ["segments", "places", "positions", "lifecycle", "deletes", "rule_groups", "rule_memories", "records", "checksum"])
    func `a change to any column and a lost row are detected`(table: String) throws {
        _ = try fill()
        var statements = ["DELETE FROM \(table)"]
        try Connection(path: path).query("SELECT name, type FROM pragma_table_info('\(table)')") { row in
            statements.append(
                "UPDATE OR IGNORE \(table) SET \(row.text(0))=\(row.text(0)) \(row.text(1) == "TEXT" ? "|| ' '" : "/ 2 + 1000")")
        }
        #expect(statements.count > 1)
        for statement in statements {
            let fresh = SQLiteChecksumTests()
            _ = try fresh.fill()
            try Connection(path: fresh.path).execute(statement)
            fresh.expectCorrupt()
        }
    }

    @Test func `a flipped bit in any used byte is detected or harmless`() throws {
        let (state, rules) = try fill()
        let intact = try SystemDisk().open(path).readAll()
        var detected = 0
        let step = SeededRandom.isThorough ? 1 : 3
        for offset in stride(from: 0, to: intact.count, by: step) where intact[offset] != 0 {
            var bytes = intact
            bytes[offset] ^= 1 << (offset % 8)
            let copy = TemporaryFolder()
            let path = copy.path + "/catalog.sqlite"
            try SystemDisk().create(path).append(bytes)
            do throws(CatalogError) {
                let read = (try SQLiteCatalog.read(path: path), try SQLiteCatalog.readRules(path: path))
                #expect(read.0 == state && read.1 == rules, "byte \(offset)")
            } catch { detected += 1 }
        }
        #expect(detected > 500 / step)
    }

    @Test(arguments: [false, true]) func `version 5 is migrated with its checksum, right or wrong`(isDamaged: Bool) throws {
        let (state, _) = try fill(version: 5)
        try Connection(path: path).execute(
            "DROP TABLE records; PRAGMA user_version=5;" + (isDamaged ? "UPDATE segments SET last_time=0" : ""))
        try SQLiteCatalog(path: path).close()
        #expect(try Connection(path: path).number("PRAGMA user_version") == SQLiteCatalog.schemaVersion)
        if isDamaged { expectCorrupt() } else { #expect(try SQLiteCatalog.read(path: path) == state) }
    }

    @Test(arguments: [3, 4]) func `an older version is read as it is, then migrated and protected`(version: Int) throws {
        let (state, rules) = try fill(version: version)
        let dropped = ["lifecycle", "checksum", "records"] + (version < 4 ? ["places", "rule_groups", "rule_memories"] : [])
        try Connection(path: path).execute(dropped.map { "DROP TABLE \($0);" }.joined() + "PRAGMA user_version=\(version)")
        var old = state
        old.format = .initial
        #expect(try SQLiteCatalog.read(path: path) == old && Connection(path: path).number("PRAGMA user_version") == version)
        let catalog = try SQLiteCatalog(path: path)
        #expect(try catalog.load() == state && catalog.rules() == rules)
        var change = CatalogChange()
        change.retire([state.segments.inArrivalOrder[0]], .replaced, at: 1)
        try catalog.make(change)
        catalog.close()
        #expect(try SQLiteCatalog.read(path: path) == state.applying(change))
        try Connection(path: path).execute("UPDATE segments SET last_time=0")
        expectCorrupt()
    }
}
