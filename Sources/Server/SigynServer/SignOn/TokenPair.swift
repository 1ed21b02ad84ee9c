import LogModel
import LokiAPI
import ServerConfig
import ServerSupport

/// An access token and the proof that it belongs to a sign-in, as one bearer token (docs/format/sign-on.md).
struct TokenPair: Sendable {
    private static let separator: Character = "~"

    /// An ID token or a receipt.
    let proof: Secret
    let accessToken: Secret

    var text: Secret { Secret("\(proof.revealed)\(Self.separator)\(accessToken.revealed)") }
    var hasReceipt: Bool { proof.revealed.hasPrefix(Receipts.prefix) }
}

extension TokenPair {
    /// Returns nil for any other token.
    init?(_ text: String) {
        let parts = text.split(separator: Self.separator, maxSplits: 1).map(String.init)
        guard parts.count == 2, parts[0].hasPrefix(Receipts.prefix) || SignedToken(parts[0]) != nil else { return nil }
        self.init(proof: Secret(parts[0]), accessToken: Secret(parts[1]))
    }
}

/// Attests that Sigyn has obtained an access token, where no ID token came with it. The UserInfo endpoint cannot tell: it accepts
/// the tokens of every client. A receipt has no claims, so it grants nothing by itself.
struct Receipts: Sendable {
    static let prefix = "sigyn1."

    /// The client's secret is the key, because all nodes have it.
    private let secretFile: String
    private let keyWithoutSecret = Secret(ProofKey.randomText())

    init(_ config: Config.OIDC) { secretFile = config.clientSecretFile }

    func receipt(for accessToken: Secret, expires: Timestamp) async throws(AccessRefusal) -> Secret {
        let signed = "\(Self.prefix)\(expires / .nanosecondsPerSecond)."
        let digest = CryptoHash.hmacSHA256(Array((signed + accessToken.revealed).utf8), key: Array(try await key().revealed.utf8))
        return Secret(signed + Base64.urlEncoded(digest))
    }

    /// Returns the expiry.
    func check(_ pair: TokenPair, now: Timestamp) async throws(AccessRefusal) -> Timestamp {
        let seconds = pair.proof.revealed.dropFirst(Self.prefix.count).prefix { $0 != "." }
        let expires = try VerifiedClaims.expiry(.text(String(seconds)), now: now)
        let expected = try await receipt(for: pair.accessToken, expires: expires)
        guard SecretHash.isEqual(Array(expected.revealed.utf8), Array(pair.proof.revealed.utf8)) else {
            throw .invalidToken("its receipt is invalid: sign in again")
        }
        return expires
    }

    private func key() async throws(AccessRefusal) -> Secret {
        if secretFile.isEmpty { return keyWithoutSecret }
        let secret = await Blocking.run { [secretFile] () throws(ConfigError) in try OAuthClient.secret(in: secretFile) }
        guard case .success(let key) = secret else { throw .unavailable("cannot read oidc.client_secret_file") }
        return key
    }
}
