import APIParameters
import LogModel
import LokiAPI
import TestSupport
import Testing

struct TimeExpressionTests {
    @Test func `ranges are read as the web UI reads them`() throws {
        let fixture = try JSONValue(parsing: try #require(Repository.text("Tests/Shared/LokiAPITests/Fixtures/time-expressions.json")))
        func time(_ value: JSONValue?) -> Timestamp? { value?.string.flatMap { TimeText.rfc3339($0) } }
        let summer = try #require(time(.text("2026-03-29T01:00:00Z")))..<(try #require(time(.text("2026-10-25T01:00:00Z"))))
        let expression = TimeExpression(now: try #require(time(fixture["now"]))) { summer.contains($0) ? 7200 : 3600 }
        for row in try #require(fixture["ranges"]?.array) {
            let text = try #require(row[0]?.string)
            let range = expression.range(text)
            #expect(
                range?.start == time(row[1]) && range?.end == time(row[2]),
                "\(text): \(range.map { TimeText.rfc3339($0.start) } ?? "invalid")")
        }
    }

    @Test func `extreme values do not trap`() {
        let expression = TimeExpression(now: 1_787_000_000_000_000_000)
        #expect(expression.time("9999999999999999999") == nil)
        #expect(expression.time("999999999w ago") == nil)
        #expect(expression.range("0000-01-01 to 9999-12-31") == TimeRange(start: .min, end: .max))
    }
}
