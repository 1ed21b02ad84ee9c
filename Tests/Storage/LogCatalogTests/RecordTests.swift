import LogModel
import ObjectStores
import TestSupport
import Testing

@testable import LogCatalog

@Suite struct RecordTests {
    private static let oldHistory =
        #"{"time":1,"policies":[{"grace":2,"tenants":{"#
        + #""@age/":{"period":0,"streams":[{"match":[["age_rules_version","=","1"],"#
        + #"["fingerprint","=","z"],["fingerprint","=","a"]],"priority":0,"period":0}]},"#
        + #""@age/t":{"period":0,"streams":[{"match":[["age_rules_version","=","1"]],"#
        + #""priority":0,"period":0}]},"@size/t":{"period":0,"streams":["#
        + #"{"match":[["size_max","=",""]],"priority":4096,"period":0}]},"t":{"period":9}}}]}"#
    private static let history =
        #"{"time":1,"policies":[{"grace":2,"tenants":{"t":{"period":9}},"#
        + #""tenant_size_max":{"t":4096},"age_rules":{"":["z","a"],"t":[]}}]}"#
    private static let secret = "zqxjkvwpyh"

    private let folder = TemporaryFolder()
    private var path: String { folder.path + "/catalog.sqlite" }

    private func isOnDisk(_ text: String) throws -> Bool {
        try SystemDisk().list(folder.path).contains { name in
            let bytes = try SystemDisk().open(folder.path + "/" + name).readAll()
            return bytes.firstRange(of: Array(text.utf8)) != nil
        }
    }

    private func redaction(_ id: String, parent: String? = nil) -> DeleteRecord {
        DeleteRecord(
            id: id, tenant: "t", query: Self.secret, start: 1, end: 2, created: 3, kind: .redaction,
            parent: parent)
    }

    @Test func `version 6 reads the same before and after its migration`() throws {
        let encoded = Base64.encoded(Array(Self.secret.utf8))
        try SQLiteCatalog(path: path).close()
        do {
            let old = try Connection(path: path)
            try SQLiteChecksum.maintain(old)
            try old.execute(
                """
                INSERT INTO deletes VALUES ('a', 't', 'redact v1 \(encoded)', 1, 2, 3, 0),
                    ('a-history-0', 't', 'redact v1 \(encoded)', 1, 2, 3, 0),
                    ('b', 't', '{a="b"}', 1, 2, 3, 0);
                INSERT INTO lifecycle VALUES ('retention', '', '\(Self.oldHistory)');
                INSERT INTO rule_memories VALUES ('t', '', 'search/s', 'saved'),
                    ('t', '', 'other', 'unknown'), ('t', 'n', 'search/g', 'state');
                DROP TABLE records;
                PRAGMA user_version=6;
                """)
        }
        var state = try SQLiteCatalog.read(path: path)
        let rules = try SQLiteCatalog.readRules(path: path)
        #expect(
            state.deletes.dropLast() == [redaction("a"), redaction("a-history-0", parent: "a")])
        #expect(state.lifecycle.retention == Self.history)
        #expect(
            rules.bodies(of: .savedSearch) == [.init(.savedSearch, tenant: "t", id: "s"): "saved"])
        #expect(rules.records.count == 2 && Array(rules.memories.values) == ["state"])

        let catalog = try SQLiteCatalog(path: path)
        state.format = .current
        #expect(try catalog.load() == state && catalog.rules() == rules)
        var change = CatalogChange()
        change.removingDeletes = ["a", "a-history-0"]
        try catalog.commit(change).get()
        #expect(try catalog.load().deletes.map(\.id) == ["b"])
        #expect(try [Self.secret, encoded, "@size/"].filter(isOnDisk) == [])
    }

    @Test(arguments: [false, true])
    func `an ended redaction leaves no copy in the unused part of a page`(isCancelled: Bool) throws
    {
        let catalog = try SQLiteCatalog(path: path)
        var change = CatalogChange()
        change.puttingDeletes = [redaction("a")]
        try catalog.commit(change).get()
        // Leaves the same kind of remains as a row that moves to another page.
        try Connection(path: path).execute(
            """
            PRAGMA secure_delete=OFF;
            INSERT INTO records VALUES ('', '', '', 1, 0, '\(Self.secret)' || hex(zeroblob(500)), 0);
            DELETE FROM records WHERE kind='';
            """)
        if isCancelled {
            change.puttingDeletes = []
            change.removingDeletes = ["a"]
        } else {
            change.puttingDeletes[0].state = .processed
            change.puttingDeletes[0].query = "{}"
        }
        try catalog.commit(change).get()
        #expect(try !isOnDisk(Self.secret))
        #expect(try catalog.load().deletes == change.puttingDeletes)
    }

    @Test func `every kind is documented`() throws {
        let bytes = try SystemDisk().open(Repository.root + "/docs/format/records.md").readAll()
        let page = String(decoding: bytes, as: UTF8.self)
        #expect(RecordKind.allCases.filter { !page.contains("`\($0.rawValue)`") } == [])
    }
}
