import LogEngine
import LogModel
import LogScan
import LogStorage
import TestSupport
import Testing

/// Unusual JSON values and spellings of field filters: the result is that of plain mode, and few lines are rendered.
struct FieldSpellingTests {
    private static let rows = 400
    private static let countByStatus = #"sum by (status) (count_over_time({app="a"} | json | __error__="" [1s]))"#

    private static func id(_ row: Int) -> String {
        var random = SeededRandom(seed: UInt64(row))
        return (0..<2).map { _ in String(random.next() | 1 << 63, radix: 16) }.joined()
    }

    /// - Parameter value: the unquoted value of a row.
    private static func store(in folder: TemporaryFolder, segments: Int = 1, value: (Int) -> String) async throws -> LogStore {
        let store = try StoredColumnsTests.open(folder)
        for segment in 0..<segments {
            var entries = EntryColumns()
            for row in segment * rows..<(segment + 1) * rows {
                let line = #"{"id":"\#(id(row))","ip":"10.\#(row / 8).0.\#(row % 8)","value":\#(value(row)),"status":\#(200 + row % 2)}"#
                entries.append(time: Int64(row + 1) * 1000, line: line, metadata: [Label("span", id(row + 9999))])
            }
            try await store.append([StreamBatch(labels: Labels([Label("app", "a")]), entries: entries)], tenant: "t")
            try await store.flush()
        }
        return store
    }

    /// `#` stands for four digits, and every seventh row has the second value.
    @Test(arguments: [
        ("180000000000000#", "190000000000000#"), ("1.#e-07", "-2.#E+11"), ("0.#123456789012", "1e-05"), ("#", "null"), ("#", "false"),
    ])
    func `numbers of any spelling keep the pushdown`(usual: String, rare: String) async throws {
        let folder = TemporaryFolder()
        let store = try await Self.store(in: folder) { ($0 % 7 == 0 ? rare : usual).replacing("#", with: "\(1000 + $0)") }
        #expect(try await PushdownCostTests.run(Self.countByStatus, store).evaluations < 20)
        for stages in ["value > 0", "value != `1001`", "value = `` or value != `false`"] {
            _ = try await PushdownCostTests.run("sum by (value) (count_over_time({app=`a`} | json | \(stages) | __error__=`` [1s]))", store)
        }
        try store.close()
    }

    @Test(arguments: ["e80000000000000#", "nul", "truer", "1\"#"])
    func `a value that is not JSON gives the result of plain mode`(rare: String) async throws {
        let folder = TemporaryFolder()
        let store = try await Self.store(in: folder) { ($0 == 77 ? rare : "180000000000000#").replacing("#", with: "\(1000 + $0)") }
        _ = try await PushdownCostTests.run(Self.countByStatus, store)
        _ = try await PushdownCostTests.run("{app=`a`} | json | ip=ip(`10.1.0.0/16`)", store)
        try store.close()
    }

    @Test func `lists of IDs read only the blocks that have them`() async throws {
        let folder = TemporaryFolder()
        let store = try await Self.store(in: folder, segments: 3) { "\($0)" }
        let (first, second) = (Self.id(5), Self.id(6))
        let listed = [
            "json | id=~`\(first)`", "json | id=~`(\(first)|\(second))`", "json | id=~`^\(first)$|^\(second)$`",
            "json | id=`\(first)` or id=`\(second)`", "span=~`\(Self.id(10_001))|\(first)`",
        ]
        for stages in listed { #expect(try await PushdownCostTests.run("{app=`a`} | \(stages)", store).blocksRead == 1, "\(stages)") }
        let unlisted = [
            "id=~`(?i)\(first.uppercased())`", "id=~`\(first)|a.*`", "id!~`\(first)`", "absent=~`\(first)|`", "id=`\(first)` or id!=`x`",
            "value=~`1(0|1)(0|11)`",
        ]
        for filter in unlisted { _ = try await PushdownCostTests.run("{app=`a`} | json | \(filter)", store) }
        try store.close()
    }

    @Test func `an address filter prunes rows, but none that has an error`() async throws {
        let folder = TemporaryFolder()
        let store = try await Self.store(in: folder) { "\($0)" }
        let filter = "ip=ip(`10.1.0.0/16`)"
        #expect(try await PushdownCostTests.run("{app=`a`} | json | \(filter)", store).pruned.byFields == Self.rows - 8)
        for stages in ["id > 1 | \(filter)", "id > 1 and \(filter)", "logfmt --strict | \(filter)", "ip!=ip(`10.1.0.0/16`)"] {
            _ = try await PushdownCostTests.run("{app=`a`} | json | \(stages)", store)
        }
        try store.close()
    }
}
