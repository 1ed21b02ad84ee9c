import LogModel

/// Asks a peer for its ``TenantProgress`` (docs/format/peers.md).
struct ProgressRequest: Sendable {
    var tenant: String
    /// Nil: the notable streams.
    var keys: [StreamKey]?

    var bytes: [UInt8] {
        let hashes = keys.map { JSONValue.array($0.map { .number("\($0.hash)") }) }
        let json = JSONValue.members([("tenant", .text(tenant)), ("keys", hashes ?? .null)])
        return Array(json.text.utf8)
    }
}

extension ProgressRequest {
    init(_ bytes: [UInt8]) throws(FormatError) {
        let json = try JSONValue(parsing: bytes)
        guard let tenant = json["tenant"]?.string else {
            throw FormatError(.invalid("a request for progress has no tenant"), at: 0)
        }
        let hashes = json["keys"]?.array?.compactMap(\.integer)
        self.init(tenant: tenant, keys: hashes?.map(StreamKey.init(hash:)))
    }
}
