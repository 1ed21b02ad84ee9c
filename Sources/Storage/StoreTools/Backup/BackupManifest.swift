import JSONCoding
import LogCatalog
import LogModel
import ObjectStores

/// `manifest.json` of one backup: the checksum of every file, and what its `catalog.sqlite` cannot express (docs/format/backup.md).
struct BackupManifest {
    private static let version: Int64 = 1

    /// By name: `catalog.sqlite`, `wal/…` and `segments/…`.
    var files: [String: ObjectChecksum] = [:]
    var includesSegments = true
    /// See ``Backup/versionedStore``.
    var versionedStore: String?
    var cluster: ClusterPosition?
    /// What the backup lacks because the store did not have it intact.
    var problems: [String] = []
    var origin: BackupOrigin?
    var writer: BackupWriter?
    /// The earlier backups that were deleted beforehand, to make room.
    var deletedForSpace: [String] = []

    var isByHand: Bool { origin != nil && origin != .schedule }

    init() {}

    var bytes: [UInt8] {
        var json = JSONMembers()
        json.set("v", Self.version)
        json.set("segments", .boolean(includesSegments))
        if let versionedStore { json.set("versions", JSONValue.text(versionedStore)) }
        if let cluster {
            json.set("entry", cluster.entry)
            json.set("epoch", cluster.epoch)
            json.set("next_node", cluster.nextNode)
            json.set("wals", cluster.flushedWALs.sorted { $0.key < $1.key }.map { .array([.number("\($0.key)"), .number("\($0.value)")]) })
        }
        if let origin { json.set("origin", JSONValue.text(origin == .schedule ? "schedule" : "command")) }
        if case .command(let keep?) = origin { json.set("keep", keep) }
        for member in writer.flatMap({ JSONValue(record: $0).object }) ?? [] { json.set(member.name, member.value) }
        json.set("deleted_for_space", deletedForSpace.map { .text($0) })
        json.set("problems", problems.map { .text($0) })
        let sorted = files.sorted { $0.key < $1.key }
        json.set("files", sorted.map { .array([.text($0.key), .number("\($0.value.size)"), .number("\($0.value.crc)")]) })
        return ChecksummedJSON.encode(json.value)
    }

    init(parsing bytes: [UInt8]) throws {
        let corrupt = StorageError(.corrupt, "manifest.json is corrupt")
        guard ChecksummedJSON.isIntact(bytes) else { throw corrupt }
        let json = try JSONValue(parsing: bytes)
        guard json["v"]?.integer == Self.version else { throw StorageError(.cannotOpen, "it has a later format: use a newer sigyn") }
        for file in json["files"]?.array ?? [] {
            guard let name = file[0]?.string, let size = file[1]?.integer, let crc = file[2]?.unsigned.flatMap(UInt32.init(exactly:))
            else { throw corrupt }
            files[name] = ObjectChecksum(size: Int(size), crc: crc)
        }
        includesSegments = json["segments"] == .boolean(true)
        versionedStore = json["versions"]?.string
        problems = json.list("problems", \.string) ?? []
        origin = json["origin"]?.string.map { $0 == "schedule" ? .schedule : .command(keep: json["keep"]?.integer.map { Int($0) }) }
        if json["writer"] != nil { writer = try JSONCoder.decode(BackupWriter.self, from: bytes) }
        deletedForSpace = json.list("deleted_for_space", \.string) ?? []
        guard let entry = json["entry"]?.unsigned else { return }
        guard let epoch = json["epoch"]?.unsigned, let nextNode = json["next_node"]?.unsigned else { throw corrupt }
        var position = ClusterPosition(entry: entry, epoch: epoch, nextNode: nextNode)
        for pair in json["wals"]?.array ?? [] {
            guard let node = pair[0]?.unsigned, let flushed = pair[1]?.unsigned else { throw corrupt }
            position.flushedWALs[node] = flushed
        }
        cluster = position
    }
}

/// The point in a shared catalog's history at which a backup was made.
public struct ClusterPosition: Sendable {
    var entry: UInt64
    /// Changes with each rebuild or restore, after which entry numbers are not comparable.
    var epoch: UInt64
    var nextNode: UInt64
    /// For each node with its WAL in the bucket, the last flushed object.
    var flushedWALs: [UInt64: UInt64] = [:]
}
