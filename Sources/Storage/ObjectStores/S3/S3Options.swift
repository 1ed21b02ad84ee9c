import AWS
import Delivery
import HTTPTransport

/// How an ``S3Store`` talks to its server.
public struct S3Options: Sendable {
    /// Nil: what the environment, the profile or the machine's metadata say; `us-east-1` where an endpoint is given.
    public var region: String?
    /// `http://127.0.0.1:8333`; nil: AWS' own.
    public var endpoint: String?
    /// Nil: the path where an endpoint is given, else the virtual host.
    public var addressing: S3Client.Addressing?
    public var tls = TLSOptions()
    /// Exchanges at one time; further ones wait for their turn.
    public var connectionsMax = 16
    /// For one attempt as a whole.
    public var timeoutSeconds = 30.0
    /// An attempt in which no byte moves for so long is given up.
    public var stallSeconds = 10
    public var retry = RetryPolicy(attemptsMax: 4, baseSeconds: 0.1, capSeconds: 5, retryAfterMaxSeconds: 10)
    /// A request fails after this many attempts that timed out, even if `retry` allows more.
    public var timeoutsMax = Int.max
    /// A read that has not been answered for so long is asked for once more, and the first answer counts; nil: never.
    public var hedgeAfterSeconds: Double? = 1
    /// Objects of more bytes are uploaded in parts of so many; S3 wants 5 MiB at least, and takes 10,000 parts.
    public var partBytes = 16 << 20
    /// Whether a write fails on a server that does not implement `If-None-Match`. A cluster relies on it for fencing.
    public var requiresConditions = true
    public var writing = S3WriteOptions()

    public init() {}

    /// - Throws: ``ObjectStoreError`` when no region is named anywhere.
    public func calls(_ surroundings: Surroundings = .system) throws(ObjectStoreError) -> AWSOptions {
        let isAWS = (endpoint ?? SharedSettings(surroundings).customEndpoint(of: "s3")) == nil
        guard let region = region ?? (isAWS ? Region.findAnywhere(surroundings) : Region.find(surroundings) ?? "us-east-1") else {
            throw ObjectStoreError(.unavailable, "no AWS region is configured: set s3.region or AWS_REGION")
        }
        var options = AWSOptions(
            region: region, endpoint: endpoint, tls: tls, retry: retry, connectionsMax: connectionsMax, timeoutSeconds: timeoutSeconds,
            stallSeconds: stallSeconds)
        options.timeoutsMax = timeoutsMax
        return options
    }

    /// - Throws: as ``calls(_:)``, and for an endpoint that is no address.
    public func client(
        _ credentials: CredentialChain = .standard(), _ surroundings: Surroundings = .system
    ) throws(ObjectStoreError) -> S3Client {
        let options = try calls(surroundings)
        do throws(AWSError) {
            return try S3Client(options, credentials: credentials, addressing: addressing, writing: writing, surroundings: surroundings)
        } catch { throw ObjectStoreError(error) }
    }
}
