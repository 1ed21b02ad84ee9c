import HTTPServer
import LogCatalog
import LogModel
import ServerSupport
import SharedCatalog

/// Signs what servers over one catalog ask each other, and gives them their TLS key. The key lies beside the segments: who may read it may read them all, so that nothing has
/// to be set up.
public struct ClusterKey: Sendable {
    /// So far two clocks may be apart.
    public static let skewMaxSeconds: Int64 = 300

    private static let name = "catalog/key"
    private static let scheme = "Sigyn"

    private let bytes: [UInt8]

    /// The same on all nodes, so that a client knows which key to expect.
    public let identity: TLSIdentity
    /// For ``TLSOptions/pinnedKey``.
    public let pin: String

    init(bytes: [UInt8]) throws(CatalogError) {
        guard let (identity, pin) = TLSIdentity.derived(from: CryptoHash.hmacSHA256(Array("tls".utf8), key: bytes)) else {
            throw CatalogError(.incompatible, "cannot create the TLS key of the cluster: OpenSSL lacks Ed25519 or TLS 1.3")
        }
        (self.bytes, self.identity, self.pin) = (bytes, identity, Base64.encoded(pin))
    }

    /// Reads the key without creating one.
    public init(existingIn place: any NamedBytes) throws(CatalogError) {
        guard let (known, _) = try place.get(Self.name), !known.isEmpty else {
            throw CatalogError(.unavailable, "the cluster key \(Self.name) is missing from the bucket")
        }
        try self.init(bytes: known)
    }

    /// The first server makes the key.
    public init(_ place: any NamedBytes) throws(CatalogError) {
        if let (known, _) = try place.get(Self.name), !known.isEmpty {
            try self.init(bytes: known)
            return
        }
        var random = SystemRandomNumberGenerator()
        _ = try place.put(Self.name, (0..<32).map { _ in UInt8.random(in: .min ... .max, using: &random) }, .ifAbsent)
        guard let (made, _) = try place.get(Self.name), made.count == 32 else {
            throw CatalogError(
                .unavailable, "the cluster key \(Self.name) in the bucket is corrupt: delete it, and the next start creates a new one")
        }
        try self.init(bytes: made)
    }

    /// For the header `Authorization`.
    func authorization(_ method: String, _ target: String, at time: Timestamp) -> String {
        let second = time / .nanosecondsPerSecond
        return "\(Self.scheme) \(second) \(signature(method, target, second))"
    }

    public func accepts(_ authorization: String?, _ method: String, _ target: String, at time: Timestamp) -> Bool {
        let parts = (authorization ?? "").split(separator: " ")
        guard parts.count == 3, parts[0] == Self.scheme, let second = Int64(parts[1]) else { return false }
        let (apart, overflow) = second.subtractingReportingOverflow(time / .nanosecondsPerSecond)
        guard !overflow, apart.magnitude <= UInt64(Self.skewMaxSeconds) else { return false }
        return SecretHash.isEqual(Array(parts[2].utf8), Array(signature(method, target, second).utf8))
    }

    /// A body is not signed: requests that have one are accepted only over TLS.
    private func signature(_ method: String, _ target: String, _ second: Int64) -> String {
        Hex.text(CryptoHash.hmacSHA256(Array("\(method)\n\(target)\n\(second)".utf8), key: bytes))
    }
}
