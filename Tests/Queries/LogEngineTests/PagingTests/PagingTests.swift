import LogEngine
import LogModel
import LogQL
import LogSnapshots
import LogStorage
import TestSupport
import Testing

struct PagingTests {
    private static func request(_ text: String, _ direction: LogDirection, limit: Int) throws -> LogQueryRequest {
        guard case .log(let query) = try Query(parsing: text) else { throw UnexpectedCase() }
        var request = LogQueryRequest(query: query, time: TimeRange(start: 0, end: 1000), limit: limit)
        (request.direction, request.categorizeLabels) = (direction, true)
        return request
    }

    /// Few timestamps and few texts; the metadata `n` counts the entries as they are written.
    private static func fill(_ store: LogStore, _ random: inout SeededRandom) async throws -> [Int: String] {
        var written: [Int: String] = [:]
        for _ in 0..<12 {
            var entries = EntryColumns()
            for _ in 0..<Int.random(in: 1...40, using: &random) {
                let line = ["refused", "refused", "ok"].randomElement(using: &random) ?? ""
                entries.append(time: Int64.random(in: 1...6, using: &random), line: line, metadata: [Label("n", "\(written.count)")])
                written[written.count] = line
            }
            let labels = Labels([Label("app", "a"), Label("pod", "\(Int.random(in: 0..<3, using: &random))")])
            try await store.append([StreamBatch(labels: labels, entries: entries)], tenant: "t")
            if random.oneIn(3) { try await store.flush() }
        }
        return written
    }

    private static func number(_ line: TailLine) -> Int { line.entry.structuredMetadata["n"].flatMap { Int($0) } ?? -1 }

    @Test(arguments: SeededRandom.seeds(12))
    func `pages have each entry once and in one order, whatever is flushed or merged between them`(seed: UInt64) async throws {
        var random = SeededRandom(seed: seed)
        let folder = TemporaryFolder()
        let store = try StoredColumnsTests.open(folder)
        let written = try await Self.fill(store, &random)
        for (stages, line) in [("", nil), (#" |= "refused""#, "refused"), (#" |= "ok" | line_format "same""#, "ok")] {
            var orders: [[Int]] = []
            for direction in [LogDirection.forward, .backward] {
                var (lines, cursor) = ([TailLine](), EntryCursor?.none)
                repeat {
                    let request = try Self.request(#"{app="a"}"# + stages, direction, limit: Int.random(in: 1...30, using: &random))
                    let page = try await EngineHarness.engine().runPage(
                        PageRequest(request, after: cursor), over: store.snapshot(tenant: "t")
                    ).0
                    #expect(page.lines.count <= request.limit)
                    lines += page.lines
                    // A client may also continue after any entry.
                    cursor = page.next.map { next in
                        page.lines.last.flatMap { random.oneIn(2) ? EntryCursor(time: $0.entry.time, id: $0.entry.id) : nil } ?? next
                    }
                    if random.oneIn(10) { try await store.flush() }
                    if random.oneIn(20) { try store.mergeNow() }
                } while cursor != nil && lines.count <= written.count
                if direction == .backward { lines.reverse() }
                #expect(lines.map(Self.number).sorted() == written.filter { line == nil || $0.value == line }.keys.sorted(), "seed \(seed)")
                for (first, second) in zip(lines, lines.dropFirst()) {
                    #expect(first.entry.time <= second.entry.time)
                    if first.entry.time == second.entry.time && first.labels == second.labels {
                        #expect(Self.number(first) < Self.number(second), "seed \(seed): not in the order of writing")
                    }
                }
                orders.append(lines.map(Self.number))
            }
            #expect(orders[0] == orders[1], "seed \(seed)")
        }
    }

    @Test func `a cursor whose entry is gone is an error, not a guess`() async throws {
        var random = SeededRandom(seed: 1)
        let folder = TemporaryFolder()
        let store = try StoredColumnsTests.open(folder)
        _ = try await Self.fill(store, &random)
        let request = PageRequest(try Self.request(#"{app="a"}"#, .forward, limit: 5), after: EntryCursor(time: 3, id: 1))
        let error = await #expect(throws: QueryError.self) {
            try await EngineHarness.engine().runPage(request, over: store.snapshot(tenant: "t"))
        }
        #expect(error?.kind == .conflict)
    }
}
