import LogEngine
import LogModel
import TestSupport
import Testing

@testable import LogSnapshots
@testable import LogStorage
@testable import TenantData

@Suite struct DeleteCountTests {
    private static let stages = [
        "", #"|= "error""#, #"|~ "n=[12]""#, #"| logfmt | level="info""#, "| logfmt | n > 30", #"| logfmt | n > 30 | __error__=~".*""#,
        "| json", #"| k="1""#, #"| logfmt | line_format "{{.level}}" |= "info""#,
    ]

    @Test(arguments: stages.indices) func `the pages of a count add up to what the request erases`(index: Int) async throws {
        var random = SeededRandom(seed: UInt64(index))
        let simulation = try SimulatedStore()
        for segment in 0..<7 {
            let rows = (0..<8).map { row -> (Int64, String) in
                let number = Int.random(in: 0..<60, using: &random)
                let lines = ["level=error n=\(number)", "level=info n=\(number)", "n=x\(number)", #"{"n":\#(number)}"#]
                return (Int64(segment * 10 + row), lines[row % 4])
            }
            try await simulation.push(rows, metadata: [1: [Label("k", "1")]])
            // Duplicates count once.
            try await simulation.push([rows[0]])
            try await simulation.flush()
        }
        let query = #"{s="a"} "# + Self.stages[index]
        let (first, last) = (Int64.random(in: 0..<8, using: &random), Int64.random(in: 60..<68, using: &random))
        var (counted, pages, next) = (0, 0, Optional(first))
        while let start = next {
            let tombstone = try DeleteRequests.tombstone(query, start, last)
            let page = try await QueryEngine(threads: 1).count(tombstone, over: simulation.store.snapshot(tenant: "t"), patience: .zero).0
            (counted, pages, next) = (counted + page.lines, pages + 1, page.next)
        }
        let before = try simulation.rows().count
        let tombstone = try DeleteRequests.tombstone(query, first, last)
        for segment in simulation.store.erasure.segments(tenant: "t", in: .all) {
            _ = try simulation.store.erasure.rewriting(segment: segment, tenant: "t")?.erase([tombstone]) { false }
        }
        #expect(try counted == before - simulation.rows().count && counted > 0 && pages > 1)
    }
}
