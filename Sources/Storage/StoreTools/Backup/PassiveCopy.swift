import LogCatalog
import LogModel

/// The mark of a store that `sigyn restore --passive` has made. Until `sigyn activate` removes it,
/// the store contacts nobody, makes no backups and deletes nothing (decision 0099).
public enum PassiveCopy {
    public static let key = CatalogRecord.Key(.passiveCopy, tenant: "", id: "")

    /// - Parameter store: the value of `storage.store` that the copy was restored with.
    public static func record(store: String) -> CatalogRecord {
        CatalogRecord(key: key, body: JSONValue.members([("store", .text(store))]).text)
    }

    /// Returns the sentence that rejects an action.
    public static func rejection(of action: String) -> String {
        "cannot \(action): this store is a passive copy of a backup; "
            + "use the original, or let this one take over with `sigyn activate`"
    }
}

extension RuleState {
    private static let restoreKey = CatalogRecord.Key(.restore, tenant: "", id: "")

    public var isPassive: Bool { records[PassiveCopy.key] != nil }

    /// The `storage.store` of a passive copy; nil for an active store.
    public var storeOfPassiveCopy: String? {
        get throws {
            try records[PassiveCopy.key].map {
                try JSONValue(parsing: Array($0.body.utf8))["store"]?.string ?? ""
            }
        }
    }

    /// Tells this store from the one that it was restored from; empty if it is no restored one.
    public var restoreID: String { records[Self.restoreKey]?.body ?? "" }

    mutating func markRestored(id: UInt64) {
        records[Self.restoreKey] = CatalogRecord(key: Self.restoreKey, body: "\(id)")
    }
}
