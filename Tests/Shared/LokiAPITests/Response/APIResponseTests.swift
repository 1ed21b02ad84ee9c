import LogModel
import SigynAPI
import Testing

@Suite struct APIResponseTests {
    private func text(_ response: some APIResponse) throws -> String {
        String(decoding: try response.json(), as: UTF8.self)
    }

    @Test func `a missing value is null or omitted, as the manual says`() throws {
        let expected = """
            {"audit":false,"changesPassword":false,"expires":null,"manages":false,\
            "maxQueryLookbackSeconds":null,"multiTenant":false,"name":null,"permissions":[],\
            "selectors":null,"tenants":null}
            """
        #expect(try text(SessionReport()) == expected)
        let read = try SessionReport(json: Array(expected.utf8))
        #expect(read.name == nil && read.pushURL == nil && !read.passive)
    }

    @Test func `a time is a string, and the next page's start cannot be read as seconds`() throws {
        let written = try text(DeleteCount(end: .max, next: 5))
        #expect(written.contains(#""end":"9223372036854775807""#))
        #expect(written.contains(#""next":"00000000005""#))
        #expect(try DeleteCount(json: Array(written.utf8)).next?.nanoseconds == 5)
    }

    @Test func `a change with an infinite percentile is reported without percentiles`() throws {
        var change = LineChange(kind: .number, change: .shift, name: "took", value: "> 1")
        (change.quantiles, change.baseQuantiles) = ([1, .infinity], [1, 2])
        let found = LineChanges(lines: 1, baseLines: 1, isSampled: false, changes: [change])
        let read = try ChangeReport(json: ChangeReport(found).json())
        #expect(read.data.changes.map(\.name) == ["took"])
        #expect(read.data.changes.allSatisfy { $0.shifts.isEmpty })
    }

    @Test func `invalid UTF-8 is replaced`() throws {
        let body = Array(#"{"entry":{"line":"a"#.utf8) + [0xFF] + Array(#""}}"#.utf8)
        #expect(try ErrorTrace(json: body).text == "a\u{FFFD}")
    }
}
