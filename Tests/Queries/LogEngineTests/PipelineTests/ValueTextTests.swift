import LogModel
import LogQL
import TestSupport
import Testing

@testable import GoTemplate
@testable import LogEngine

struct ValueTextTests {
    @Test(arguments: SeededRandom.rounds(8)) func `a size from a numeric column equals that of its text`(seed: UInt64) throws {
        var random = SeededRandom(seed: seed)
        let measure = UnwrapMeasure(conversion: .bytes)
        for unit in ["", "B", "kB", " MiB", "GB", "EB"] {
            let digits = Int64.random(in: 100...99_999_999, using: &random)
            let scale = Int.random(in: 0...2, using: &random)
            let text = "\(digits)".dropLast(scale) + (scale > 0 ? "." : "") + "\(digits)".suffix(scale) + unit
            let parsed = Array(text.utf8).withUnsafeBytes(measure.value(of:))
            let computed = try #require(measure.values(of: [[ScaledInteger(digits: digits, scale: scale)]], units: [Array(unit.utf8)]))
            #expect(computed[0] == parsed || computed[0].isNaN && parsed.isNaN, "\(text)")
        }
        #expect(measure.values(of: [[]], units: [Array("0kB".utf8)]) == nil)
    }

    @Test(
        arguments: [
            ("0", 0), ("-0", 0), ("007", 7), ("12.50", 12.5), (".5", 0.5), ("5.", 5), ("-3", -3), ("+4", 4), ("1e3", 1000), ("1E-2", 0.01),
            ("123456789012345", 123_456_789_012_345), ("12345678901234567890", 1.2345678901234567e19), ("1e-400", 0),
            ("1_000", 1000), ("1_2.3_4e0_1", 123.4), ("0x1p4", 16), ("0x_1_0p0", 16), ("inf", .infinity), ("-Infinity", -.infinity),
        ] as [(String, Double)])
    func `numbers are read as Go reads them`(text: String, expected: Double) throws {
        #expect(try Self.number(text).get() == expected)
    }

    @Test(arguments: [
        ("", "invalid syntax"), ("-", "invalid syntax"), (".", "invalid syntax"), ("1.2.3", "invalid syntax"), ("1 ", "invalid syntax"),
        ("--1", "invalid syntax"), ("many", "invalid syntax"), ("0x10", "invalid syntax"), ("_1", "invalid syntax"),
        ("1_", "invalid syntax"),
        ("1__0", "invalid syntax"), ("1_.5", "invalid syntax"), ("1_e5", "invalid syntax"), ("in_f", "invalid syntax"),
        ("1e400", "value out of range"), ("-1e400", "value out of range"), ("1_0e4_00", "value out of range"),
    ])
    func `what is no number says why`(text: String, reason: String) {
        guard case .failure(let fault) = Self.number(text) else {
            Issue.record("\(text) is a number")
            return
        }
        #expect(fault.details == "strconv.ParseFloat: parsing \"\(text)\": \(reason)")
    }

    @Test(arguments: SeededRandom.seeds(20)) func `plain decimals are the nearest double`(seed: UInt64) throws {
        var random = SeededRandom(seed: seed)
        for _ in 0..<500 {
            let digits = String(UInt64.random(in: 0...UInt64.max, using: &random)).prefix(Int.random(in: 1...20, using: &random))
            let point = digits.index(digits.startIndex, offsetBy: Int.random(in: 0...digits.count, using: &random))
            let text = "\(random.oneIn(2) ? "-" : "")\(digits[..<point])\(random.oneIn(4) ? "" : ".")\(digits[point...])"
            #expect(try Self.number(text).get() == Double(text.hasSuffix(".") ? text + "0" : text), "seed \(seed), \(text)")
        }
    }

    @Test(arguments: SeededRandom.seeds(20)) func `durations of one number and one unit are those of the general reading`(seed: UInt64) {
        var random = SeededRandom(seed: seed)
        for _ in 0..<500 {
            let digits = String(UInt64.random(in: 0...UInt64.max, using: &random)).prefix(Int.random(in: 0...20, using: &random))
            let point = digits.index(digits.startIndex, offsetBy: Int.random(in: 0...digits.count, using: &random))
            let unit = ["ns", "us", "µs", "μs", "ms", "s", "m", "h", "", "d", "sm", "ss", "m5s"].randomElement(using: &random)!
            let text = "\(digits[..<point])\(random.oneIn(3) ? "" : ".")\(digits[point...])\(unit)"
            let value = Array(text.utf8).withUnsafeBytes { try? ValueText.duration($0).get() }
            #expect(value == DurationText.parseGo(text), "seed \(seed), \(text)")
        }
    }

    @Test(arguments: ["99999999999999999999", "18446744073709551616", "9223372036854775809", "99999999999999999999s", "18446744073.9s"])
    func `a duration that overflows is invalid in filters and in templates`(text: String) {
        let fault = #expect(throws: ValueFault.self) { try Array(text.utf8).withUnsafeBytes(ValueText.duration).get() }
        #expect(fault?.details == "time: invalid duration \"\(text)\"")
        #expect(throws: TemplateFunction.Failure.self) { try GoUnits.seconds(Array(text.utf8)) }
    }

    @Test(arguments: [
        ("1h5", #"time: missing unit in duration "1h5""#), ("1.2.3s", #"time: missing unit in duration "1.2.3s""#),
        ("-1h2d", #"time: unknown unit "d" in duration "-1h2d""#), (".s", #"time: invalid duration ".s""#),
    ])
    func `filters and templates reject a duration with the same message`(text: String, message: String) {
        let fault = #expect(throws: ValueFault.self) { try Array(text.utf8).withUnsafeBytes(ValueText.duration).get() }
        #expect(fault?.details == message)
        let shared = #expect(throws: DurationText.Fault.self) { try DurationText.parseGo(bytes: Array(text.utf8)) }
        #expect(shared?.description == message)
    }

    @Test(arguments: ["", ".", "0.", "-"], ["", ".", "ns", "µs", "s", "h"])
    func `the fast path agrees with the general parser at every length`(prefix: String, suffix: String) {
        for length in 1...40 {
            let text = prefix + String(repeating: "9", count: length) + suffix
            #expect(Array(text.utf8).withUnsafeBytes { try? ValueText.duration($0).get() } == DurationText.parseGo(text), "\(text)")
        }
    }

    private static func number(_ text: String) -> Result<Double, ValueFault> { Array(text.utf8).withUnsafeBytes(ValueText.number) }
}
