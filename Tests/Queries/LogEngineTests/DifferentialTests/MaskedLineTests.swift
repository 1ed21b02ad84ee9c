import LineStages
import LogModel
import TestSupport
import Testing

@testable import LineReading

/// Ingest reads one line of each masked shape, so what is masked must change no result.
struct MaskedLineTests {
    private static func masked(_ line: [UInt8], _ extent: MaskedLine.Extent) -> [UInt8] {
        var masked = MaskedLine(extent)
        line.withUnsafeBytes { masked.set($0) }
        return masked.bytes
    }

    @Test(arguments: [
        (
            "2026-03-01T10:00:03.120Z 10.0.0.7 GET /a 502 9ms",
            "2026-03-01T10:11:11.111Z 11.1.1.1 GET /a 502 9ms"
        ),
        ("[c41d7e09-06ac-4f53] id=739204185.", "[c41d7e09-06ac-4f53] id=111111111."),
        ("c41d7e09-06ac-4f53-a1b2-0c1d", "11111111-1111-1111-1111-1111"),
        ("20260301 25:61:03 10:00:03-05:30", "20260301 25:61:03 10:11:11-05:30"),
        (
            "at a.js:1234:56:78 took 1234.5678 0x80004005",
            "at a.js:1234:56:78 took 1234.5678 0x80004005"
        ),
        ("10:00:03.120:ERROR: bad", "10:00:03.120:ERROR: bad"),
    ])
    func `only clocks, addresses and IDs are masked`(line: String, expected: String) {
        let masked = Self.masked(Array(line.utf8), .digitsAndLetters)
        #expect(String(decoding: masked, as: UTF8.self) == expected)
    }

    private static func results(_ line: [UInt8], _ extent: MaskedLine.Extent) -> String {
        line.withUnsafeBytes { line in
            var fingerprint = ErrorFingerprint(findsVariant: true)
            fingerprint.read(line)
            var outcomes = OutcomeReader()
            let isOrdinary = outcomes.read(line) == nil && !StartPhrase.occurs(in: line)
            let level = LevelDetector(fields: LevelFields.standard).level(of: line)
            guard extent == .digits else { return "\(level) \(isOrdinary)" }
            let texts = [fingerprint.digits, fingerprint.variant, fingerprint.title]
            return "\(level) \(isOrdinary) \(texts.map { String(decoding: $0, as: UTF8.self) })"
        }
    }

    @Test(arguments: SeededRandom.rounds(16), MaskedLine.Extent.allCases)
    func `lines with one mask have one level, outcome and fingerprint`(
        seed: UInt64, extent: MaskedLine.Extent
    ) {
        var random = SeededRandom(seed: seed)
        var compared = 0
        for _ in 0..<300 {
            let sample = ShapeSample.all.randomElement(using: &random)!
            let line = random.oneIn(2) ? sample.line : sample.variant(&random)
            let mask = Self.masked(line, extent)
            let other = zip(line, mask).map { byte, masked in
                if byte == masked { return byte }
                let digits = random.oneIn(3) ? "0123456789" : "012345"
                return (Bytes.isDigit(byte) ? digits : "0189abef").utf8.randomElement(
                    using: &random)!
            }
            guard other != line, Self.masked(other, extent) == mask else { continue }
            compared += 1
            #expect(
                Self.results(other, extent) == Self.results(line, extent),
                "\(String(decoding: other, as: UTF8.self))")
        }
        #expect(compared > 20)
    }

    @Test func `a line with another time is not read again`() {
        var readings = 0
        var recent = RecentLines<Int>(masking: .digitsAndLetters)
        for row in 0..<3000 {
            let line = "2026-03-01 10:00:03,\(1000 + row) exit code \(row % 3)"
            let code = Array(line.utf8).withUnsafeBytes { line in
                recent.value(of: line) {
                    readings += 1
                    return row % 3
                }
            }
            #expect(code == row % 3)
        }
        #expect(readings == 3)
    }

    @Test(arguments: FailureCues.fragments.filter { !$0.contains("5") }, 0..<9)
    func `each word of a failure is found at any offset`(word: String, offset: Int) {
        let padding = String(repeating: "-", count: offset)
        #expect(Array((padding + word).utf8).withUnsafeBytes(FailureCues.mayFail(line:)))
        #expect(
            !Array((padding + word.dropLast()).utf8).withUnsafeBytes(FailureCues.mayFail(line:)))
    }
}
