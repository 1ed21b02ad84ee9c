import LogEngine
import Testing

@testable import LogAnalysis

/// `json` repeats the name of an object in the name of each of its keys.
@Suite struct NestedNameTests {
    @Test func `names that are far larger than their line fail the query`() async throws {
        let members = (0..<400).map { "\"k\($0)\":1" }.joined(separator: ",")
        let line = "{\"\(String(repeating: "p", count: 100_000))\":{\(members)},\"a\":1}"
        let snapshot = MemorySnapshot([(["app": "a"], [.init(1_000_000_000, line)])])
        let error = await #expect(throws: QueryError.self) { try await EngineHarness.lines(#"{app="a"} | json"#, over: snapshot) }
        #expect(error?.kind == .limit && error?.message.hasPrefix("the names of nested JSON keys take more than 33554432 bytes") == true)
        #expect(try await EngineHarness.lines(#"{app="a"} | json a | a = 1"#, over: snapshot).count == 1)
    }

    @Test func `series keep their own names after the name table is trimmed`() async throws {
        // 20 MB of names, so that the table starts again twice.
        let padding = String(repeating: "p", count: 10_000)
        let snapshot = MemorySnapshot([(["app": "a"], (1...1000).map { .init(Int64($0) * 1_000_000, "{\"k\($0)\(padding)\":1}") })])
        let query = #"count(count_over_time({app="a"} | json [5s]))"#
        var limits = QueryLimits()
        limits.series = 2000
        #expect(try await EngineHarness.matrix(query, over: snapshot, from: 2, to: 2, step: 1, limits: limits) == ["{} 2=1000"])
    }

    @Test func `detected fields skip a line with such names, and no other`() {
        let members = (0..<2000).map { "\"k\($0)\":1" }.joined(separator: ",")
        let long = "{\"\(String(repeating: "p", count: 20_000))\":{\(members)}}"
        var reader = FieldReader()
        let counts = [long, long, "{\"body\":{\(members)}}"].map { line in
            Array(line.utf8).withUnsafeBytes { reader.read($0).fields.count }
        }
        #expect(counts == [0, 0, 2000])

        var describer = LineDescriber()
        #expect(describer.json(of: Array("ERROR failed \(long)".utf8)).count < long.utf8.count)
    }
}
