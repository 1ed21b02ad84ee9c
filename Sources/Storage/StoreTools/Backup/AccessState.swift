import LogCatalog
import LogModel
import ObjectStores

/// The users, tokens and receivers of a store at one time. A backup location has the current ones
/// in `access.json`, so that a restore revives none that were removed (docs/format/backup.md).
public struct AccessState: Sendable {
    static let fileName = "access.json"
    private static let version: Int64 = 1
    private static let kinds = Set([RecordKind.credential, .receiver].map(\.rawValue))

    public var records: [CatalogRecord.Key: CatalogRecord]
    /// The time, written as the name of a backup.
    public var asOf: String
    public var storeID: Int64?

    public init(_ rules: RuleState, asOf: String, storeID: Int64?) {
        records = Self.records(in: rules)
        self.asOf = asOf
        self.storeID = storeID
    }

    public init(of backup: StoredBackup) {
        let snapshot = backup.snapshot
        self.init(snapshot.rules, asOf: backup.name, storeID: snapshot.state.lifecycle.storeID)
    }

    public static func records(in rules: RuleState) -> [CatalogRecord.Key: CatalogRecord] {
        rules.records.filter { kinds.contains($0.key.kind) }
    }

    /// Returns the rules with these users, tokens and receivers in place of their own.
    public func applied(to rules: RuleState) -> RuleState {
        var rules = rules
        rules.records = rules.records.filter { !Self.kinds.contains($0.key.kind) }
        rules.records.merge(records) { $1 }
        return rules
    }

    var bytes: [UInt8] {
        var json = JSONMembers()
        json.set("v", Self.version)
        if let storeID { json.set("store", storeID) }
        json.set("as_of", JSONValue.text(asOf))
        json.set("records", records.values.sorted { $0.key < $1.key }.map(Self.json(of:)))
        return ChecksummedJSON.encode(json.value)
    }

    init(parsing bytes: [UInt8]) throws {
        let corrupt = StorageError(.corrupt, "\(Self.fileName) is corrupt")
        guard ChecksummedJSON.isIntact(bytes) else { throw corrupt }
        let json = try JSONValue(parsing: bytes)
        guard json["v"]?.integer == Self.version else {
            throw StorageError(
                .cannotOpen, "\(Self.fileName) has a later format: use a newer sigyn")
        }
        guard let asOf = json["as_of"]?.string, let list = json.list("records", Self.record(in:))
        else { throw corrupt }
        records = Dictionary(list.map { ($0.key, $0) }) { $1 }
        self.asOf = asOf
        storeID = json["store"]?.integer
    }

    private static func json(of record: CatalogRecord) -> JSONValue {
        var json = JSONMembers()
        json.set("kind", JSONValue.text(record.key.kind))
        json.set("id", JSONValue.text(record.key.id))
        json.set("version", record.version)
        json.set("body", JSONValue.text(record.body))
        return json.value
    }

    private static func record(in json: JSONValue) -> CatalogRecord? {
        guard let kind = json["kind"]?.string, kinds.contains(kind), let id = json["id"]?.string,
            let version = json["version"]?.integer, let body = json["body"]?.string
        else { return nil }
        let key = CatalogRecord.Key(kind: kind, tenant: "", id: id)
        return CatalogRecord(key: key, version: Int(version), body: body)
    }
}

extension BackupRepository {
    /// Reads `access.json`; nil if there is none.
    public func recordedAccess() throws -> AccessState? {
        guard try store.contains(AccessState.fileName) else { return nil }
        return try AccessState(parsing: store.open(AccessState.fileName).readAll())
    }

    /// Returns the users, tokens and receivers of the newest readable backup.
    public func backedUpAccess() throws -> AccessState? {
        try readableBackups().last.map(AccessState.init(of:))
    }

    /// Replaces `access.json`, unless the source's catalog does not continue the one of the newest
    /// backup: a rebuilt catalog has lost the users that a recovery must bring back.
    ///
    /// - Parameter time: the current time, as the name of a backup.
    /// - Returns: false if the location has no backup yet.
    public func recordAccess(of source: BackupSource, at time: String) throws -> Bool {
        guard let name = try names().complete.last else { return false }
        let (newest, current) = (try load(name).snapshot, try source.snapshot())
        let storeID = current.state.lifecycle.storeID
        let isSameCatalog =
            current.cluster == nil
            ? current.identity == newest.identity : current.cluster?.epoch == newest.cluster?.epoch
        guard isSameCatalog || !current.rules.restoreID.isEmpty,
            newest.state.lifecycle.storeID ?? storeID == storeID
        else { return true }
        // A clock that is behind must not make this state seem older than a backup.
        let state = AccessState(current.rules, asOf: max(time, name), storeID: storeID)
        try put(state.bytes, as: AccessState.fileName)
        return true
    }
}
