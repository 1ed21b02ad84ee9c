import HTTPTransport
import LogModel

/// Signs requests that the caller sends and retries itself.
public struct RequestSigner: Sendable {
    private let signature: SignatureV4
    private let chain: CredentialChain
    private let clock: WallClock

    public init(service: String, region: String, credentials: CredentialChain, clock: WallClock = .system) {
        (signature, chain, self.clock) = (SignatureV4(region: region, service: service), credentials, clock)
    }

    /// Signs the request and passes it to `send`. Blocks while credentials are fetched; after a 403 they are fetched again.
    public func send(_ request: HTTPRequest, with send: (HTTPRequest) throws -> HTTPResponse) throws -> HTTPResponse {
        let (credentials, endpoint) = (try chain.credentials(), try Endpoint(origin: request.url))
        let afterScheme = request.url[(request.url.firstRange(of: "://")?.upperBound ?? request.url.startIndex)...]
        let target = afterScheme.drop { $0 != "/" && $0 != "?" }
        let path = target.prefix { $0 != "?" }
        let query = target[path.endIndex...].dropFirst().split(separator: "&").map { pair in
            let name = pair.prefix { $0 != "=" }
            return (PercentEncoding.decode(String(name)), PercentEncoding.decode(String(pair[name.endIndex...].dropFirst())))
        }
        let call = SignatureV4.Call(
            method: request.method, host: endpoint.host, path: path.isEmpty ? "/" : PercentEncoding.decode(String(path)), query: query,
            headers: request.headers, payloadDigest: CryptoHash.sha256.hexDigest(request.body))
        let signed = signature.sign(call, credentials, at: chain.clock.now(clock))
        var request = request
        (request.url, request.headers) = (endpoint.origin + signed.target, signed.headers)
        let response = try send(request)
        if response.status == 403 { chain.invalidate(credentials) }
        return response
    }
}
