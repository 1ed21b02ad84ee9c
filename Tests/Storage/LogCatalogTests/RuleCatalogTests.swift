import LogModel
import ObjectStores
import TestSupport
import Testing

@testable import LogCatalog

@Suite struct RuleCatalogTests {
    private let folder = TemporaryFolder()
    private var path: String { folder.path + "/catalog.sqlite" }

    private func key(_ name: String, _ tenant: String = "a", _ namespace: String = "n's") -> RuleGroupRecord.Key {
        RuleGroupRecord.Key(tenant: tenant, namespace: namespace, name: name)
    }

    @Test func `groups and memories are there after opening again, sorted, and only the newest of each`() throws {
        let first = try SQLiteCatalog(path: path)
        var change = RuleChange()
        change.putting = [
            RuleGroupRecord(key("b"), body: "old", changed: 1), RuleGroupRecord(key("a", "z"), body: "x", changed: 2),
            RuleGroupRecord(key("b"), body: "name: b\n", changed: 3),
        ]
        change.remembering = [key("b"): "{}"]
        #expect(first.commit(change) == .done)
        first.close()
        let second = try SQLiteCatalog(path: path)
        var expected = RuleState()
        expected.groups = [change.putting[2], change.putting[1]]
        expected.memories = change.remembering
        #expect(try second.rules() == expected)
        #expect(try SQLiteCatalog.readRules(path: path) == expected)
        change = RuleChange()
        change.removing = [key("b"), key("never there")]
        #expect(second.commit(change) == .done)
        #expect(try second.rules().groups.map(\.key) == [key("a", "z")])
        #expect(try second.rules().memories.isEmpty)
    }

    @Test func `two that have the file open see each other's changes, and segments are none of the rules' business`() throws {
        let store = try SQLiteCatalog(path: path)
        let ruler = try SQLiteCatalog(path: path)
        try store.make(CatalogChange(adding: [CatalogTests.record(1)], flushedLog: 1))
        var change = RuleChange()
        change.putting = [RuleGroupRecord(key("a"), body: "x", changed: 1)]
        #expect(ruler.commit(change) == .done)
        try store.make(CatalogChange(adding: [CatalogTests.record(2)], flushedLog: 2))
        #expect(try store.rules().groups == change.putting)
        #expect(try ruler.load().segments.map(\.id) == [1, 2])
    }

    @Test func `a file of the released version is read as it is, and gets its tables when it is opened`() throws {
        var fixture = #filePath.split(separator: "/", omittingEmptySubsequences: false)
        fixture.removeLast()
        let bytes = try SystemDisk().open(fixture.joined(separator: "/") + "/Fixtures/catalog-3.sqlite").readAll()
        let copy = try SystemDisk().create(path)
        try copy.append(bytes)
        #expect(try SQLiteCatalog.readRules(path: path) == RuleState())
        var state = try SQLiteCatalog.read(path: path)
        #expect(state.format == .initial)
        state.format = .current
        #expect(state.segments.map(\.id) == [1] && state.flushedLog == 1 && state.nextSegment == 2)
        let catalog = try SQLiteCatalog(path: path)
        #expect(try catalog.load() == state && catalog.rules() == RuleState())
        var change = RuleChange()
        change.putting = [RuleGroupRecord(key("a"), body: "x", changed: 1)]
        #expect(catalog.commit(change) == .done)
        #expect(try SQLiteCatalog.readRules(path: path).groups == change.putting)
    }
}
