import CJOSE
import LogModel

/// A public key. cjose verifies the signatures; this type decides which algorithms a key may be used with.
final class SigningKey: @unchecked Sendable {
    // Sendable: cjose only reads a key after its import.
    private static let rsaAlgorithms: Set = ["RS256", "RS384", "RS512", "PS256", "PS384", "PS512"]
    private static let curveAlgorithms = ["P-256": "ES256", "P-384": "ES384", "P-521": "ES512"]
    private static let publicMembers: Set = ["kty", "kid", "alg", "n", "e", "crv", "x", "y"]
    /// RFC 7518, section 3.3.
    private static let rsaBitsMin = 2048

    static let allAlgorithms = rsaAlgorithms.union(curveAlgorithms.values)

    /// The public members of its JSON Web Key.
    let jwk: JSONValue
    private let algorithms: Set<String>
    private let key: OpaquePointer

    /// Returns nil for a key that is invalid, weak, symmetric, of an unknown type or meant for encryption.
    init?(jwk: JSONValue) {
        guard let members = jwk.object, (jwk["use"]?.string ?? "sig") == "sig" else { return nil }
        let isRSA = jwk["kty"]?.string == "RSA"
        var algorithms = isRSA ? Self.rsaAlgorithms : []
        if jwk["kty"]?.string == "EC", let algorithm = Self.curveAlgorithms[jwk["crv"]?.string ?? ""] { algorithms = [algorithm] }
        if let declared = jwk["alg"]?.string { algorithms.formIntersection([declared]) }
        // cjose before 0.6.2.2, as in Debian 12, aborts on some invalid base64.
        let numbers = (isRSA ? ["n", "e"] : ["x", "y"]).map { Base64.decoded((jwk[$0]?.string ?? "").utf8) ?? [] }
        guard !algorithms.isEmpty, !numbers.contains([]) else { return nil }
        let reduced = JSONValue.members(members.filter { Self.publicMembers.contains($0.name) })
        let text = reduced.text
        guard let key = shim_jose_key_import(text, text.utf8.count) else { return nil }
        if isRSA && shim_jose_key_bits(key) < Self.rsaBitsMin {
            shim_jose_key_free(key)
            return nil
        }
        self.jwk = reduced
        self.algorithms = algorithms
        self.key = key
    }

    /// Returns nil unless the bytes are a P-256 public key in PEM.
    convenience init?(pem: [UInt8], id: String) {
        var x = [UInt8](repeating: 0, count: Int(SHIM_JOSE_P256_BYTES))
        var y = x
        guard shim_jose_p256_point(pem, pem.count, &x, &y) else { return nil }
        let members = [("kty", "EC"), ("kid", id), ("crv", "P-256"), ("x", Base64.urlEncoded(x)), ("y", Base64.urlEncoded(y))]
        self.init(jwk: .members(members.map { ($0, .text($1)) }))
    }

    deinit { shim_jose_key_free(key) }

    var id: String? { jwk["kid"]?.string }

    /// A provider with a single key need not name it.
    func isNamed(by token: SignedToken) -> Bool { id == nil || token.keyID == nil || id == token.keyID }

    func hasSigned(_ token: SignedToken) -> Bool {
        guard isNamed(by: token), algorithms.contains(token.algorithm) else { return false }
        let text = token.text.revealed
        return shim_jose_verify(text, text.utf8.count, token.algorithm, key)
    }
}
