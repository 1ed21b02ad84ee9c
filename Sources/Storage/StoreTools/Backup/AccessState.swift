import LogCatalog
import LogModel
import ObjectStores

/// The users, tokens and receivers of a store at one time. A backup location has the current ones
/// in `access.json`, so that a restore revives none that were removed (docs/format/backup.md).
public struct AccessState: Sendable {
    public static let locationPrefix = "location/"
    static let fileName = "access.json"
    private static let kinds = Set([RecordKind.credential, .receiver].map(\.rawValue))

    public var records: [CatalogRecord.Key: CatalogRecord]
    /// The records that list the store's backup locations, which a replacement keeps current.
    public var locations: [CatalogRecord]
    /// The time, written as the name of a backup.
    public var asOf: String
    public var storeID: Int64?
    public var history: AccessHistory
    /// Names the catalog that it is from; a rebuilt catalog has another name.
    fileprivate var catalog: String

    init(_ snapshot: CatalogSnapshot, asOf: String) {
        records = Self.records(in: snapshot.rules)
        locations = Self.locations(in: snapshot.rules)
        self.asOf = asOf
        storeID = snapshot.state.lifecycle.storeID
        history = AccessHistory(in: snapshot.rules)
        catalog = snapshot.cluster.map { "epoch \($0.epoch)" } ?? "\(snapshot.identity?.id ?? 0)"
    }

    public init(of backup: StoredBackup) { self.init(backup.snapshot, asOf: backup.name) }

    /// Returns whether it lacks changes that the other has, whichever was written later.
    public func isBehind(_ other: AccessState) -> Bool {
        !history.includes(other.history)
            && (catalog == other.catalog || history.sharesState(with: other.history))
    }

    /// Returns whether a restore prefers it to the other.
    public func supersedes(_ other: AccessState) -> Bool {
        isBehind(other) == other.isBehind(self) ? asOf > other.asOf : other.isBehind(self)
    }

    /// Returns whether this state of a backup counts instead of the recorded one. A store that
    /// was rolled back may have made the backup.
    public func overrides(recorded: AccessState) -> Bool {
        asOf > recorded.asOf && !isBehind(recorded)
    }

    public static func records(in rules: RuleState) -> [CatalogRecord.Key: CatalogRecord] {
        rules.records.filter { kinds.contains($0.key.kind) }
    }

    public static func locations(in rules: RuleState) -> [CatalogRecord] {
        rules.bodies(of: .restore).keys.filter(isLocation).sorted().compactMap { rules.records[$0] }
    }

    private static func isLocation(_ key: CatalogRecord.Key) -> Bool {
        key.kind == RecordKind.restore.rawValue && key.id.hasPrefix(locationPrefix)
    }

    /// Returns the rules with these users, tokens and receivers in place of their own.
    public func applied(to rules: RuleState) -> RuleState {
        var rules = rules
        rules.records = rules.records.filter { !Self.kinds.contains($0.key.kind) }
        rules.records.merge(records) { $1 }
        history.replacing(AccessHistory(in: rules)).records.apply(to: &rules.records)
        return rules
    }

    /// The members of `access.json`.
    fileprivate struct Stored: Codable {
        let store: Int64?
        let asOf: String
        let catalog: String
        let history: String
        let records: [CatalogRecord]
        let locations: [CatalogRecord]
    }

    fileprivate var stored: Stored {
        Stored(
            store: storeID, asOf: asOf, catalog: catalog, history: history.text,
            records: records.values.sorted { $0.key < $1.key }, locations: locations)
    }

    fileprivate init?(_ stored: Stored) {
        guard stored.records.allSatisfy({ Self.kinds.contains($0.key.kind) }),
            stored.locations.allSatisfy({ Self.isLocation($0.key) })
        else { return nil }
        records = Dictionary(stored.records.map { ($0.key, $0) }) { $1 }
        locations = stored.locations
        asOf = stored.asOf
        storeID = stored.store
        catalog = stored.catalog
        history = AccessHistory(text: stored.history)
    }
}

extension BackupRepository {
    /// Reads `access.json`; nil if there is none.
    public func recordedAccess() throws -> AccessState? {
        guard try store.contains(AccessState.fileName) else { return nil }
        guard let stored = try read(AccessState.Stored.self, from: AccessState.fileName),
            let state = AccessState(stored)
        else { throw StorageError(.corrupt, "\(AccessState.fileName) is corrupt") }
        return state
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
    /// - Throws: if the source is behind the location, as after a rollback of its disk.
    public func recordAccess(of source: BackupSource, at time: String) throws -> Bool {
        guard let name = try names().complete.last else { return false }
        let newest = AccessState(of: try load(name))
        var latest = newest
        do {
            if let recorded = try recordedAccess(), !newest.overrides(recorded: recorded) {
                latest = recorded
            }
        } catch let error as StorageError where error.kind == .corrupt {
            // The write below repairs the file.
        }
        // The catalog is read last, so that no other node has recorded a later state of it.
        let snapshot = try source.snapshot()
        // A clock that is behind must not make this state seem older than a backup.
        let state = AccessState(snapshot, asOf: max(time, name, latest.asOf))
        guard newest.storeID ?? state.storeID == state.storeID else { return true }
        if state.isBehind(latest) {
            throw StorageError(
                .cannotOpen,
                "this store lacks changes to users, tokens or receivers that are recorded there, "
                    + "so removed ones may work again: stop the server, move its data directory "
                    + "aside and restore, or back it up to a new location")
        }
        let isRestored = !snapshot.rules.restoreID.isEmpty && state.history.includes(latest.history)
        if state.catalog == newest.catalog || isRestored {
            try write(state.stored, as: AccessState.fileName)
        }
        return true
    }
}
