import LogModel
import Testing

@testable import LogQL

@Suite struct TextTests {
    @Test(
        arguments: [
            ("5KB", 5_000), ("1.5MiB", 1_572_864), ("6 kb", 6_000), ("100", 100), ("2k", 2_000), ("1,000B", 1_000), ("1EiB", 1 << 60),
        ] as [(String, UInt64)])
    func `sizes in bytes`(_ text: String, _ bytes: UInt64) throws {
        #expect(try ByteSizeText.parse(text) == bytes)
    }

    @Test(arguments: [
        ("5ns", "unhandled size name: ns"), ("", #"strconv.ParseFloat: parsing "": invalid syntax"#),
        ("x", #"strconv.ParseFloat: parsing "": invalid syntax"#),
        ("1e3", "unhandled size name: e3"), ("99999999999999999999", "too large: 99999999999999999999"),
    ])
    func `text that is no size says why`(_ text: String, _ message: String) {
        let fault = #expect(throws: ByteSizeText.Fault.self) { try ByteSizeText.parse(text) }
        #expect(fault?.description == message)
    }

    @Test(arguments: [0, 1, 999, 1_000, 1_001, 1_500, 1_550, 20_000, 999_999, 1_234_567, 5_000_000_000, 1 << 50] as [UInt64])
    func `a size prints as a literal that reads back`(_ bytes: UInt64) throws {
        let tokens = Lexer.tokens(of: ByteSizeText.literal(bytes))
        #expect(tokens.map(\.kind) == [.bytes(bytes), .end])
    }

    @Test(
        arguments: [
            (1e6, "1000000"), (1e-9, "0.000000001"), (-2.5, "-2.5"), (0, "0"), (1e23, "100000000000000000000000"), (123.456, "123.456"),
            (.nan, "NaN"), (-.infinity, "-Inf"),
        ] as [(Double, String)])
    func `numbers print without an exponent`(_ value: Double, _ text: String) {
        #expect(GoNumber.plain(value) == text)
    }
}
