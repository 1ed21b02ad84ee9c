import LogModel
import TestSupport
import Testing

@Suite struct RFC3339Tests {
    private static let dialects: [RFC3339.Dialect] = [.go, .aws, .logs]
    /// 2026-07-01T10:00:00Z
    private static let ten: Timestamp = 1_782_900_000_000_000_000

    @Test(arguments: SeededRandom.seeds(5), dialects)
    func `a written time reads back`(seed: UInt64, dialect: RFC3339.Dialect) {
        var random = SeededRandom(seed: seed)
        for _ in 0..<500 {
            let time = Timestamp.random(in: -9_000_000_000_000_000_000...Timestamp.max, using: &random)
            #expect(RFC3339(RFC3339.shortestText(time), dialect)?.timestamp == time)
            let milliseconds = time - (time % 1_000_000 + 1_000_000) % 1_000_000
            #expect(RFC3339(RFC3339.text(time, fractionDigits: 3), dialect)?.timestamp == milliseconds)
        }
    }

    @Test(
        arguments: [
            ("2026-07-01T10:00:00Z", dialects), ("2026-07-01T08:30:00,0000000009-01:30", dialects),
            ("2026-07-01T09:59:60Z", [.aws, .logs]), ("2026-07-02T10:00:00+24:00", [.go, .aws]),
            ("2026-07-01 10:00:00Z", [.logs]), ("2026-07-01t10:00:00Z", [.logs]), ("2026-07-01T10:00:00z", [.logs]),
            ("2026-07-01T10:00:00", [.logs]), ("2026-07-01T12:00:00+0200", [.logs]),
            ("", []), ("2026-07-01", []), ("2026-06-31T10:00:00Z", []), ("2026-00-01T10:00:00Z", []), ("2026-07-01T24:00:00Z", []),
            ("2026-07-01T10:00:00.Z", []), ("2026-07-01T10:00:00Zx", []), ("2026-07-01T10:00:00+2:00", []),
            ("2026-07-01T10:00:00+02:60", []),
        ] as [(String, [RFC3339.Dialect])])
    func `the dialects accept different spellings`(text: String, accepting: [RFC3339.Dialect]) {
        for dialect in Self.dialects {
            #expect(RFC3339(text, dialect)?.timestamp == (accepting.contains(dialect) ? Self.ten : nil), "\(dialect)")
        }
    }

    @Test(arguments: [("0001-01-01T00:00:00Z", Timestamp.min), ("2262-04-11T23:47:16.854775808Z", Timestamp.max)])
    func `a time out of range is nil or clamped`(text: String, clamped: Timestamp) throws {
        let time = try #require(RFC3339(text, .go))
        #expect(time.timestamp == nil)
        #expect(time.clampedTimestamp == clamped)
    }

    @Test func `times are written in UTC and rounded down`() {
        #expect(RFC3339.shortestText(Self.ten) == "2026-07-01T10:00:00Z")
        #expect(RFC3339.shortestText(Self.ten + 50_000_000) == "2026-07-01T10:00:00.05Z")
        #expect(RFC3339.text(Self.ten, fractionDigits: 6) == "2026-07-01T10:00:00.000000Z")
        #expect(RFC3339.text(-1) == "1969-12-31T23:59:59Z")
        #expect(RFC3339.shortestText(.min) == "1677-09-21T00:12:43.145224192Z")
    }
}
