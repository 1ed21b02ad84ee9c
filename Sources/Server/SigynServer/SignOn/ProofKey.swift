import LogModel

/// The secret of one sign-in (PKCE, RFC 7636). It is made here because browsers offer no SHA-256 to pages without HTTPS.
struct ProofKey: Sendable {
    private static let randomBytes = 32

    let verifier: Secret

    init(verifier: String = randomText()) { self.verifier = Secret(verifier) }

    var challenge: String { Self.digest(verifier.revealed) }

    /// Derived from the verifier, so that the server can check it without keeping it.
    var nonce: String { Self.digest("nonce " + verifier.revealed) }

    static func randomText() -> String { Base64.urlEncoded((0..<randomBytes).map { _ in UInt8.random(in: .min ... .max) }) }

    private static func digest(_ text: String) -> String { Base64.urlEncoded(CryptoHash.sha256.digest(Array(text.utf8))) }
}
