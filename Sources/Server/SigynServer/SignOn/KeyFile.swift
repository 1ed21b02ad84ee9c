import LogCatalog
import LogModel
import ObjectStores

/// The known signing keys in the data directory, for a start while the provider is down (docs/format/sign-on.md).
struct KeyFile: Sendable {
    private static let version: Int64 = 1

    let path: String
    /// The origin of the keys. After a change of the configuration, those of another origin are not trusted.
    let source: String
    var disk: any Disk = SystemDisk()

    func read() throws -> [SigningKey] {
        guard let bytes = try disk.readWhole(path) else { return [] }
        guard ChecksummedJSON.isIntact(bytes) else { throw FormatError(.invalid("checksum mismatch"), at: 0) }
        let object = try JSONValue(parsing: bytes)
        let version = object["version"]?.integer ?? 0
        guard version == Self.version else { throw FormatError(.unknownVersion(Int(version)), at: 0) }
        guard object["source"]?.string == source else { return [] }
        return (object["keys"]?.array ?? []).compactMap { SigningKey(jwk: $0) }
    }

    func write(_ keys: [SigningKey]) throws(DiskError) {
        var members = JSONMembers()
        members.set("version", Self.version)
        members.set("source", .text(source))
        members.set("keys", keys.map(\.jwk))
        try disk.writeWhole(ChecksummedJSON.encode(members.value), to: path)
    }
}
