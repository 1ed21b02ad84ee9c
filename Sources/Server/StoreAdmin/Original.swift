import LogCatalog
import LogModel
import ServerConfig
import StoreTools

/// The instance of a store that a copy was restored from. The copy's catalog has this record until
/// the copy has replaced it for good (decision 0116).
public struct Original: Sendable {
    public static let key = CatalogRecord.Key(.restore, tenant: "", id: "original")

    public let writer: BackupWriter
    let storeID: Int64?
    /// The location of the restored backup.
    let place: BackupPlace
    let restored: Timestamp
    /// Whether it has run at or since the restore. The copy is then no recovery, and may be a test.
    public internal(set) var wasAlive = false
    /// That of the copy's catalog; nil before the restore.
    private var restoreID: String?
    /// The prefix of a single node that the copy takes over at its first start; empty for none.
    var sharedStore = ""
    /// The time of the users, tokens and receivers that the copy has last taken from it.
    private var accessAsOf: String
    /// Their checksums, by kind and ID.
    private var accessChecksums: [CatalogRecord.Key: UInt32]

    init(_ writer: BackupWriter, place: BackupPlace, access: AccessState, restored: Timestamp) {
        self.writer = writer
        self.place = place
        self.restored = restored
        storeID = access.storeID
        accessAsOf = access.asOf
        accessChecksums = Self.checksums(of: access.records)
    }

    /// Returns nil for a store that is no copy.
    public init?(in rules: RuleState) throws {
        guard let record = rules.records[Self.key] else { return nil }
        let json = try JSONValue(parsing: record.body)
        guard let writer = BackupWriter(in: json), let place = BackupPlace(in: json),
            let checksums = json.list("access", Self.checksum(in:))
        else { throw StorageError(.corrupt, "invalid record of this copy's original") }
        self.writer = writer
        self.place = place
        restoreID = rules.restoreID
        storeID = json["store"]?.integer
        restored = json["restored"]?.integer ?? 0
        wasAlive = json["was_alive"] == .boolean(true)
        sharedStore = json["shared_store"]?.string ?? ""
        accessAsOf = json["access_as_of"]?.string ?? ""
        accessChecksums = Dictionary(checksums) { $1 }
    }

    var record: CatalogRecord {
        var json = JSONMembers()
        writer.add(to: &json)
        place.add(to: &json)
        if let storeID { json.set("store", storeID) }
        json.set("restored", restored)
        json.set("was_alive", .boolean(wasAlive))
        json.set("shared_store", JSONValue.text(sharedStore))
        json.set("access_as_of", JSONValue.text(accessAsOf))
        let checksums = accessChecksums.sorted { $0.key < $1.key }.map { key, checksum in
            JSONValue.array([.text(key.kind), .text(key.id), .number("\(checksum)")])
        }
        json.set("access", checksums)
        return CatalogRecord(key: Self.key, body: json.value.text)
    }

    func isTheCopy(_ writer: BackupWriter) -> Bool {
        restoreID.map { writer.id.hasSuffix("/" + $0) } ?? false
    }

    /// Returns the change that sets ``wasAlive``.
    public func markingAlive(in rules: RuleState) -> RuleChange {
        var next = self
        next.wasAlive = true
        var change = RuleChange()
        change.records.put(next.record)
        change.expectingRecords[Self.key] = rules.records[Self.key]?.body
        return change
    }

    /// Returns whether the copy has users, tokens or receivers that differ from the original's.
    func isAltered(in rules: RuleState) -> Bool {
        var (own, taken) = (Self.checksums(of: AccessState.records(in: rules)), accessChecksums)
        own[AccessRecords.emptyRevision.key] = nil
        taken[AccessRecords.emptyRevision.key] = nil
        return own != taken
    }

    /// Returns the change that repeats on the copy what the original has changed about users,
    /// tokens and receivers. The copy's own changes to other entries stay, and so do its removals.
    func following(_ access: AccessState, in rules: RuleState) -> RuleChange {
        guard access.asOf >= accessAsOf else { return RuleChange() }
        let history = AccessHistory(in: rules)
        // A recovery records its own states in the location.
        if !wasAlive && history.includes(access.history) { return RuleChange() }
        var change = access.history.replacing(history)
        var next = self
        next.accessAsOf = access.asOf
        next.accessChecksums = Self.checksums(of: access.records)
        if next.accessChecksums == accessChecksums { return change }
        for key in accessChecksums.keys where access.records[key] == nil {
            change.records.remove(key)
        }
        for (key, record) in access.records where next.accessChecksums[key] != accessChecksums[key]
        {
            let isRemovedHere = accessChecksums[key] != nil && rules.records[key] == nil
            if !isRemovedHere { change.records.put(record) }
        }
        change.records.put(next.record)
        change.expectingRecords[Self.key] = rules.records[Self.key]?.body
        return change
    }

    private static func checksums(of records: [CatalogRecord.Key: CatalogRecord])
        -> [CatalogRecord.Key: UInt32]
    {
        records.mapValues { CRC32C.checksum(Array($0.body.utf8)) }
    }

    private static func checksum(in json: JSONValue) -> (CatalogRecord.Key, UInt32)? {
        guard let kind = json[0]?.string, let id = json[1]?.string,
            let checksum = json[2]?.unsigned.flatMap(UInt32.init(exactly:))
        else { return nil }
        return (CatalogRecord.Key(kind: kind, tenant: "", id: id), checksum)
    }
}
