import HTTPTransport
import LogModel
import Logging
import ServerConfig

/// Verifies the identity header of AWS Application Load Balancers.
final class LoadBalancers: Sendable {
    static let identityHeader = "X-Amzn-Oidc-Data"
    static let accessTokenHeader = "X-Amzn-Oidc-Accesstoken"

    /// Keys are fetched one by one, and several may be in use.
    private static let fetchBurst = 10
    private static let keyIDBytesMax = 128

    let keys: KeyCache
    private let config: Config.OIDC
    private let clock: WallClock
    private let connection = ProviderConnection(connectionsMax: 4)
    /// The base URL of the keys, by signer.
    private let endpoints: [String: String]

    init(_ config: Config.OIDC, directory: String, clock: WallClock, log: Logger) {
        self.config = config
        self.clock = clock
        var endpoints: [String: String] = [:]
        for signer in config.albSigners {
            let standard = LoadBalancerARN(signer).map { Self.keyEndpoint(region: $0.region) }
            endpoints[signer] = config.albKeyURL.isEmpty ? standard : ProviderMetadata.normalized(config.albKeyURL)
        }
        self.endpoints = endpoints
        let file = KeyFile(path: directory + "/alb-keys.json", source: Set(endpoints.values).sorted().joined(separator: " "))
        keys = KeyCache(file: file, update: .add, burst: Self.fetchBurst, clock: clock, log: log)
    }

    static func keyEndpoint(region: String) -> String {
        region.hasPrefix("us-gov-")
            ? "https://s3-\(region).amazonaws.com/aws-elb-public-keys-prod-\(region)"
            : "https://public-keys.auth.elb.\(region).amazonaws.com"
    }

    /// Issuer, client and expiry are in the token's header; its payload is the provider's user info.
    func verify(_ token: SignedToken) async throws(AccessRefusal) -> User {
        try token.checkHeader(algorithms: ["ES256"])
        // The endpoint has the keys of all AWS customers, so a valid signature alone proves nothing.
        let signer = token.header["signer"]?.string ?? ""
        guard let endpoint = endpoints[signer] else { throw .invalidToken("its signer \(quoted: signer) is not in oidc.alb_signers") }
        let (issuer, client) = (token.header["iss"]?.string ?? "", token.header["client"]?.string ?? "")
        try config.check(issuer: issuer)
        try config.check(audiences: [client])
        let expires = try VerifiedClaims.expiry(token.header["exp"], now: clock.now())
        guard !token.claims.subject.isEmpty else { throw .invalidToken("it has no subject") }
        guard let id = token.keyID, Self.isKeyID(id) else { throw .invalidToken("its key ID is invalid") }
        if !keys.keys.contains(where: { $0.id == id }) {
            await keys.refresh(id) { () throws(ProviderError) in try self.fetchKey(id, from: endpoint) }
        }
        try keys.checkSignature(of: token)
        // The load balancer signs users in to Sigyn, so its client is Sigyn's.
        let claims = VerifiedClaims(claims: token.claims, expires: expires, application: Application(ids: [client], isSigyn: true))
        return User(sources: [claims], hasPublicIssuer: Config.OIDC.isPublic(issuer: issuer))
    }

    /// The ID becomes part of a URL.
    private static func isKeyID(_ text: String) -> Bool {
        (1...keyIDBytesMax).contains(text.utf8.count) && text.allSatisfy { $0.isASCII && ($0.isLetter || $0.isNumber || $0 == "-") }
    }

    private func fetchKey(_ id: String, from endpoint: String) throws(ProviderError) -> [SigningKey] {
        let url = endpoint + "/" + id
        let response = try connection.send(HTTPRequest(.get, url))
        // S3 responds with 403 for a missing object.
        if response.status == 403 || response.status == 404 { return [] }
        guard response.isSuccess else { throw ProviderConnection.unexpected(response, from: url) }
        guard let key = SigningKey(pem: response.body, id: id) else { throw ProviderError(description: "\(url) is not a P-256 public key") }
        return [key]
    }
}
