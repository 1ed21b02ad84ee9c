import LogModel
import Testing

@testable import LokiAPI

@Suite struct MetadataResponsesTests {
    private func text(_ bytes: [UInt8]) -> String { String(decoding: bytes, as: UTF8.self) }
    private func text(_ list: ListResponse) -> String { text(Array(list.joined())) }

    @Test func `a long list is one JSON document in several pieces, with its warnings`() throws {
        let values = (0..<30_000).map { "value-\($0)" }
        var list = MetadataResponses.labels(ByteTexts(values))
        list.warnings = ["a \"gap\""]
        #expect(Array(list).count > 3)
        let json = try JSONValue(parsing: text(list))
        #expect(json["data"]?.array == values.sorted().map { .text($0) } && json["warnings"]?.array == [.text("a \"gap\"")])
    }

    @Test func `labels, or no data at all`() {
        #expect(text(MetadataResponses.labels(ByteTexts(["app", "a\"b"]))) == "{\"status\":\"success\",\"data\":[\"a\\\"b\",\"app\"]}\n")
        #expect(text(MetadataResponses.labels(ByteTexts())) == "{\"status\":\"success\"}\n")
    }

    @Test func `series, or an empty list`() {
        #expect(
            text(MetadataResponses.series([Labels([Label("app", "x")]), Labels([Label("b", "y"), Label("a", "z")])]))
                == #"{"status":"success","data":[{"app":"x"},{"a":"z","b":"y"}]}"# + "\n")
        #expect(text(MetadataResponses.series([])) == "{\"status\":\"success\",\"data\":[]}\n")
    }

    @Test func `statistics and build information stand bare`() {
        #expect(
            text(MetadataResponses.indexStats(streams: 2, chunks: 5, bytes: 81234, entries: 990))
                == "{\"streams\":2,\"chunks\":5,\"bytes\":81234,\"entries\":990}\n")
        #expect(
            text(MetadataResponses.buildInfo(version: "3.6.0"))
                == #"{"version":"3.6.0","revision":"","branch":"","buildUser":"","buildDate":"","goVersion":""}"# + "\n")
    }
}
