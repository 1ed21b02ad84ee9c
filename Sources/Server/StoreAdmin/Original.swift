import JSONCoding
import LogCatalog
import LogModel
import ServerConfig
import StoreTools

/// The instance of a store that a copy was restored from. The copy's catalog has this record until
/// the copy has replaced it for good (decision 0116).
public struct Original: Codable, Sendable {
    private enum CodingKeys: String, CodingKey {
        case writer = "instance"
        case storeID = "store"
        case place, restored, wasAlive, sharedStore, accessAsOf, accessChecksums, passiveChecksums
    }

    private struct Checksum: Hashable, Codable {
        let key: CatalogRecord.Key
        let crc: UInt32
    }

    public static let key = CatalogRecord.Key(.restore, tenant: "", id: "original")

    public let writer: BackupWriter
    let storeID: Int64?
    /// The location of the restored backup.
    private(set) var place: BackupPlace
    let restored: Timestamp
    /// Whether it has run at or since the restore. The copy is then no recovery, and may be a test.
    public internal(set) var wasAlive = false
    /// That of the copy's catalog; nil before the restore.
    private var restoreID: String?
    /// The prefix of a single node that the copy takes over at its first start; empty for none.
    var sharedStore = ""
    /// The time of the users, tokens and receivers that the copy has last taken from it.
    private var accessAsOf: String
    /// Their checksums, in the order of their keys.
    private var accessChecksums: [Checksum]
    /// Those of the copy's own users, tokens and receivers when it was last passive.
    private var passiveChecksums: [Checksum]

    init(_ writer: BackupWriter, place: BackupPlace, access: AccessState, restored: Timestamp) {
        self.writer = writer
        self.place = place
        self.restored = restored
        storeID = access.storeID
        accessAsOf = access.asOf
        accessChecksums = Self.checksums(of: access.records)
        passiveChecksums = accessChecksums
    }

    /// Returns nil for a store that is no copy.
    public init?(in rules: RuleState) throws {
        guard let record = rules.records[Self.key] else { return nil }
        do { self = try JSONCoder.decode(Self.self, from: record.body) } catch {
            throw StorageError(.corrupt, "invalid record of this copy's original")
        }
        place = place.resolved
        restoreID = rules.restoreID
    }

    var record: CatalogRecord { CatalogRecord(key: Self.key, body: JSONCoder.text(of: self)) }

    func isTheCopy(_ writer: BackupWriter) -> Bool {
        restoreID.map { writer.id.hasSuffix("/" + $0) } ?? false
    }

    /// Returns the change that sets ``wasAlive``.
    public func markingAlive(in rules: RuleState) -> RuleChange {
        var next = self
        next.wasAlive = true
        return next.replacingRecord(in: rules)
    }

    /// Returns the change after which ``standInChanges(in:)`` is empty. What a copy changes beside
    /// its running original is a test.
    public func markingPassive(in rules: RuleState) -> RuleChange {
        var next = self
        next.passiveChecksums = Self.checksums(of: AccessState.records(in: rules))
        if next.passiveChecksums == passiveChecksums { return RuleChange() }
        return next.replacingRecord(in: rules)
    }

    /// Returns the copy's changes to users, tokens and receivers since it was last passive.
    func standInChanges(in rules: RuleState) -> RecordChange {
        let records = AccessState.records(in: rules)
        var change = RecordChange()
        for key in Set(Self.checksums(of: records)).symmetricDifference(passiveChecksums).map(\.key)
        {
            if let record = records[key] { change.put(record) } else { change.remove(key) }
        }
        return change
    }

    private func replacingRecord(in rules: RuleState) -> RuleChange {
        var change = RuleChange()
        change.records.put(record)
        change.expectingRecords[Self.key] = rules.records[Self.key]?.body
        return change
    }

    /// Returns whether the copy has users, tokens or receivers that differ from the original's.
    func isAltered(in rules: RuleState) -> Bool {
        let own = Self.checksums(of: AccessState.records(in: rules))
        let differing = Set(own).symmetricDifference(accessChecksums)
        return differing.contains { $0.key != AccessRecords.emptyRevision.key }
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
        let taken = Set(accessChecksums.map(\.key))
        for key in taken where access.records[key] == nil { change.records.remove(key) }
        for key in Set(next.accessChecksums).subtracting(accessChecksums).map(\.key) {
            let isRemovedHere = taken.contains(key) && rules.records[key] == nil
            if !isRemovedHere, let record = access.records[key] { change.records.put(record) }
        }
        change.records.put(next.record)
        change.expectingRecords[Self.key] = rules.records[Self.key]?.body
        return change
    }

    private static func checksums(of records: [CatalogRecord.Key: CatalogRecord]) -> [Checksum] {
        records.sorted { $0.key < $1.key }.map { key, record in
            Checksum(key: key, crc: CRC32C.checksum(Array(record.body.utf8)))
        }
    }
}
