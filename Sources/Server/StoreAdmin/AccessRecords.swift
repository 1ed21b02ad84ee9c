import LogCatalog
import LogModel
import Logging
import ServerConfig
import SharedCatalog
import StoreTools

/// The keys of managed credentials, and the markers that keep a store closed when its catalog is
/// lost (docs/format/credentials.md). All calls block.
public enum AccessRecords {
    public enum Kind: String, CaseIterable, Sendable {
        case user, token

        public func id(of name: String) -> String { rawValue + "/" + name }

        /// Returns nil for the ID of another kind of entry.
        public func name(in id: String) -> String? {
            let prefix = self.id(of: "").utf8
            guard id.utf8.starts(with: prefix) else { return nil }
            return String(decoding: id.utf8.dropFirst(prefix.count), as: UTF8.self)
        }
    }

    /// The record that every change replaces. It is never removed.
    public static let revisionID = "revision"
    private static let marker = "authentication"

    static let emptyRevision = CatalogRecord(
        key: CatalogRecord.Key(.credential, tenant: "", id: revisionID), body: "{}")

    static let rebuildNote =
        "authentication stays on, but changes to users, tokens and receivers may be lost: "
        + "review them; `sigyn setup-link` creates an administrator"

    /// Whether a catalog has ever had a managed credential.
    public static func isClosed(_ state: RuleState) -> Bool {
        state.records.keys.contains { $0.kind == RecordKind.credential.rawValue }
    }

    /// Returns one checksum of all users, tokens and receivers. A sign-in does not change it.
    static func checksum(of state: RuleState) -> UInt32 {
        let records = AccessState.records(in: state).filter { $0.key != emptyRevision.key }
        let texts = records.sorted { $0.key < $1.key }.map { $0.key.id + "\n" + $0.value.body }
        return CRC32C.checksum(Array(texts.joined(separator: "\n").utf8))
    }

    /// Whether the configuration or the data directory requires credentials, even without any.
    public static func isRequired(_ config: Config) -> Bool {
        config.requiresAccounts || isDirectoryMarked(config)
    }

    /// Whether the data directory shows that the store has had managed credentials.
    public static func isDirectoryMarked(_ config: Config) -> Bool {
        LoadMarkers(config).contains(marker)
    }

    static func isMarked(_ prefix: (any NamedBytes)?) throws(CatalogError) -> Bool {
        try prefix?.get(marker) != nil
    }

    public static func markDirectory(_ config: Config, log: Logger) throws(CatalogError) {
        LoadMarkers(config).set(marker, to: true, log: log)
        guard isDirectoryMarked(config) else {
            let path = "\(config.storage.directory)/loaded/\(marker)"
            throw CatalogError(.unavailable, "cannot create \(path)")
        }
    }

    public static func markBucket(_ config: Config) throws(CatalogError) {
        if config.storage.store.isEmpty { return }
        let prefix = try config.prefixBytes()
        if try !isMarked(prefix) { _ = try prefix.put(marker, [], .always) }
    }
}
