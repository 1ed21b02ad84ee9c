import LineStages
import TestSupport
import Testing

struct FingerprintIDTests {
    private static func title(_ word: String) -> String {
        var fingerprint = ErrorFingerprint()
        Array("ERROR cannot use \(word) now".utf8).withUnsafeBytes { fingerprint.read($0) }
        return String(decoding: fingerprint.title, as: UTF8.self)
    }

    @Test(arguments: [
        "deadbeefcafe", "DEADBEEF", "req-deadbeefcafe", "order_abcdefab", "abcdefab-cdef-abcd-efab-cdefabcdefab", "aa-bb-cc-dd-ee-ff",
        "web-xkqzw", "web-bcdfbcdfb-mnpqr", "web-xkqzw_shop", "xKqPzRtWmNbV", "QWXZkvbnMJHGfdpl", "sk_live_session_QmZxKvTrWpLd",
    ])
    func `an ID without a digit is a variable`(id: String) { #expect(Self.title(id) == "cannot use <_> now") }

    @Test(arguments: ["[REDACTED]", "[hash:0123456789abcdef]", "[REDACTED]:5432", "user-[REDACTED]", "[REDACTED]@shop", "[[REDACTED]]"])
    func `a mask is a variable`(mask: String) { #expect(Self.title(mask) == "cannot use <_> now") }

    @Test(arguments: [
        "getUserById", "findById", "isDryRun", "XMLHttpRequest", "SSLHandshake", "QueryJSON", "X-XSRF-Key", "ECONNREFUSED", "defaced",
        "use-https", "node-mssql", "read-only", "zero-width", "re-crypt", "--xvzfp", "https",
    ])
    func `a name is kept`(name: String) { #expect(Self.title(name) == "cannot use \(name) now") }

    @Test(arguments: [(12, 750), (20, 920), (32, 980)]) func `most random tokens are variables`(length: Int, ofThousand: Int) {
        var random = SeededRandom(seed: 1)
        let letters = Array("abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ")
        let tokens = (0..<1000).map { _ in String((0..<length).map { _ in letters[Int.random(in: letters.indices, using: &random)] }) }
        #expect(tokens.count { Self.title($0) == "cannot use <_> now" } >= ofThousand)
    }
}
