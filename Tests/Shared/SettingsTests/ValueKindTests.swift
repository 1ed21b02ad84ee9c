import Settings
import TestSupport
import Testing

@Suite struct ValueKindTests {
    @Test(arguments: SeededRandom.seeds(20))
    func `printed values parse to themselves`(seed: UInt64) throws {
        func check<Value: Equatable>(_ kind: ValueKind<Value>, _ value: Value) throws {
            #expect(try kind.parse(kind.items(value)) == value)
        }
        var random = SeededRandom(seed: seed)
        let number = Int.random(in: 0..<1 << 20, using: &random)
        try check(.flag, random.oneIn(2))
        try check(.integer, number - 1000)
        try check(.bytes, number << Int.random(in: 0...40, using: &random))
        try check(.duration, Int64(number) * 1_000_000 << Int.random(in: 0...20, using: &random))
        try check(ValueKind<String>.text.list, (0..<number % 4).map { "a, \($0)" })
    }

    @Test(arguments: [("1_000", 1000), ("1e+06", 1_000_000), ("-3", -3), ("1.5", nil), ("1e99", nil), ("nan", nil)] as [(String, Int?)])
    func `integers`(text: String, value: Int?) { #expect((try? ValueKind.integer.parse([text])) == value) }

    @Test func `a range is reported in the unit of its kind`() throws {
        let size = ValueKind.bytes.within(1024...(4 << 20))
        #expect(try size.parse(["4MB"]) == 4 << 20)
        #expect(throws: InvalidValue.other("must be between 1KiB and 4MiB, not `5 mb`")) { try size.parse(["5 mb"]) }
        #expect(throws: InvalidValue.other("must be at least 1ms, not `0`")) {
            try ValueKind.duration.within(1_000_000...Int64.max).parse(["0"])
        }
    }

    @Test func `a choice is stored in its declared spelling`() throws {
        let kind = ValueKind.choice(of: ["AES256", "warning"], aliases: ["warn": "warning"])
        #expect(try kind.list.parse(["aes256", "WARN"]) == ["AES256", "warning"])
        #expect(throws: InvalidValue.unexpected("x", expected: "one of AES256, warning")) { try kind.list.parse(["warn", "x"]) }
    }
}
