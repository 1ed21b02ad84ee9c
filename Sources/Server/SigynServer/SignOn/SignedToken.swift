import LogModel

/// A JSON Web Token in compact form, decoded but not verified.
struct SignedToken: Sendable {
    /// Entra's tokens with 200 groups have about 11 KB.
    static let bytesMax = 32 << 10

    let text: Secret
    let header: JSONValue
    let claims: Claims

    /// Returns nil if the text does not have the form of a signed token. The padding of a load balancer's tokens is accepted.
    init?(_ text: String) {
        guard text.utf8.count <= Self.bytesMax else { return nil }
        let parts = text.utf8.split(separator: UInt8(ascii: "."), omittingEmptySubsequences: false)
        guard parts.count == 3, let header = Self.object(parts[0]), let payload = Self.object(parts[1]) else { return nil }
        // cjose before 0.6.2.2, as in Debian 12, aborts on some invalid base64.
        guard Base64.decoded(parts[2]) != nil else { return nil }
        self.text = Secret(text)
        self.header = header
        claims = Claims(payload)
    }

    var algorithm: String { header["alg"]?.string ?? "" }
    var keyID: String? { header["kid"]?.string }

    /// Accepts only the given algorithms, which excludes unsigned tokens and those that use a public key as an HMAC secret.
    func checkHeader(algorithms: Set<String>) throws(AccessRefusal) {
        guard algorithms.contains(algorithm) else {
            throw .invalidToken("its algorithm is \(quoted: algorithm), expected \(algorithms.sorted().joined(separator: ", "))")
        }
        guard header["crit"] == nil else { throw .invalidToken("it has critical extensions") }
    }

    private static func object(_ part: Substring.UTF8View) -> JSONValue? {
        guard let bytes = Base64.decoded(part) else { return nil }
        do { return try .members(JSONValue(parsing: bytes).object ?? []) } catch { return nil }
    }
}

extension Base64 {
    /// The URL alphabet without padding (RFC 7515, section 2).
    static func urlEncoded(_ bytes: [UInt8]) -> String {
        encoded(bytes).replacing("+", with: "-").replacing("/", with: "_").replacing("=", with: "")
    }
}
