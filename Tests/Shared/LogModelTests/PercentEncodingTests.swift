import LogModel
import TestSupport
import Testing

@Suite struct PercentEncodingTests {
    @Test(arguments: SeededRandom.seeds(5), [false, true])
    func `encoded bytes decode to themselves`(seed: UInt64, isForm: Bool) {
        var random = SeededRandom(seed: seed)
        for _ in 0..<200 {
            let bytes = (0..<Int.random(in: 0...40, using: &random)).map { _ in UInt8.random(in: 0...255, using: &random) }
            let encoded = PercentEncoding.encode(bytes: bytes, keepsSlash: random.oneIn(2), spaceIsPlus: isForm)
            var decoded: [UInt8] = []
            let invalid = encoded.withUnsafeBytes { PercentEncoding.decode($0, plusIsSpace: isForm, to: &decoded) }
            #expect(invalid == nil)
            #expect(decoded == bytes)
        }
    }

    @Test(arguments: [
        ("a b", "a%20b"), ("a+b/c=d", "a%2Bb%2Fc%3Dd"), ("~-._", "~-._"), ("é", "%C3%A9"), ("%41", "%2541"), ("", ""),
    ])
    func `only unreserved characters are kept`(plain: String, encoded: String) {
        #expect(PercentEncoding.encode(plain) == encoded)
        #expect(PercentEncoding.decode(encoded) == plain)
    }

    @Test func `slashes, spaces and plus signs follow the options`() {
        #expect(PercentEncoding.encode("a/b c+", keepsSlash: true) == "a/b%20c%2B")
        #expect(PercentEncoding.encode("a/b c+", spaceIsPlus: true) == "a%2Fb+c%2B")
        #expect(PercentEncoding.decode("red+flower%2B.jpg", plusIsSpace: true) == "red flower+.jpg")
        #expect(PercentEncoding.decode("red+flower%2B.jpg") == "red+flower+.jpg")
    }

    @Test(arguments: [("100%", "100%", "%"), ("%zz%4", "%zz%4", "%zz"), ("%%41", "%A", "%%4"), ("%41%4", "A%4", "%4")])
    func `an invalid escape is copied and reported`(text: String, decoded: String, invalid: String) {
        var out: [UInt8] = []
        let reported = Array(text.utf8).withUnsafeBytes { PercentEncoding.decode($0, to: &out) }
        #expect(reported == Array(invalid.utf8))
        #expect(out == Array(decoded.utf8))
    }

    @Test func `backslash escapes are decoded on request, in the same pass`() {
        let text = #"a\x20b%5Cx41\x2541\xz\x"#
        var out: [UInt8] = []
        _ = Array(text.utf8).withUnsafeBytes { PercentEncoding.decode($0, decodesBackslashX: true, to: &out) }
        #expect(out == Array(#"a b\x41%41\xz\x"#.utf8))
        #expect(PercentEncoding.decode(#"a\x20b"#) == #"a\x20b"#)
    }

    @Test(arguments: [("a%20", true), ("a%2", false), ("%zz", false), (#"\x20"#, false)])
    func `an escape is detected`(text: String, isFound: Bool) {
        #expect(Array(text.utf8).withUnsafeBytes { PercentEncoding.containsEscape($0) } == isFound)
    }
}
