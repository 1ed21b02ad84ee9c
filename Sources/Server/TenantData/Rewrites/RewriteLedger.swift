import Documents
import LogCatalog
import LogModel
import Logging

/// The keys of tags and the progress of jobs, in the catalog (docs/format/rewrites.md).
public struct RewriteLedger: Sendable {
    private struct Row: ChecksummedDocument {
        var values: [String]

        init(_ values: [String]) { self.values = values }
    }

    /// Ten years; the days beyond them are examined again after a restart.
    private static let checkpointsMax = 3660
    private static let wholeStore = ""
    private static let keyID = "tags"
    static let maskedID = "erased"
    static let maskedMax = 4000

    private let store: DocumentStore
    private let keys: DocumentTable<Row>
    private let progress: DocumentTable<Row>

    public init(store: DocumentStore, log: Logger) {
        self.store = store
        keys = DocumentTable(kind: .rewriteKey, store: store, log: log)
        progress = DocumentTable(kind: .rewriteProgress, store: store, log: log)
    }

    private func storedKey(of tenant: String) -> String? {
        keys.values(of: tenant).first?.values.first
    }

    func knownKey(of tenant: String) -> String? {
        if let stored = storedKey(of: tenant) { return stored }
        return storedKey(of: Self.wholeStore).map { seed in
            Hex.text(
                Array(CryptoHash.hmacSHA256(Array(tenant.utf8), key: Array(seed.utf8)).prefix(16)))
        }
    }

    /// Creates the key from which those of tenants derive, so that every backup has them. Blocks.
    public func createSeed() throws(StorageError) { _ = try key(of: Self.wholeStore) }

    /// Creates the key if no node has. Blocks.
    func key(of tenant: String) throws(StorageError) -> String {
        if let known = storedKey(of: tenant) { return known }
        do throws(CatalogError) {
            if store.isShared { try store.reload() }
            return try store.exclusively { () throws(CatalogError) in
                if let known = storedKey(of: tenant) { return known }
                let key =
                    knownKey(of: tenant)
                    ?? Hex.text((0..<16).map { _ in UInt8.random(in: 0...255) })
                try keys.commit([DocumentKey(tenant, Self.keyID): Row([key])], isConditional: true)
                return key
            }
        } catch { throw StorageError(wrapping: error) }
    }

    /// Returns the identities of masked entries whose retries could not be masked.
    func masked(of tenant: String) -> [String] {
        progress.rows(of: tenant)[Self.maskedID]??.values ?? []
    }

    /// Keeps the latest ones. Blocks.
    func addMasked(of tenant: String, _ found: [String]) throws {
        if found.isEmpty { return }
        if store.isShared { try store.reload() }
        let known = masked(of: tenant)
        let row = Row((known + Set(found).subtracting(known).sorted()).suffix(Self.maskedMax))
        try store.exclusively { try progress.commit([DocumentKey(tenant, Self.maskedID): row]) }
    }

    func resume(_ job: RewriteJob, of tenant: String, _ days: [SegmentIndex.Day]) {
        guard case let row?? = progress.rows(of: tenant)[job.name] else { return }
        job.resume(from: Set(row.values.compactMap { UInt64($0, radix: 16) }), days)
    }

    /// Blocks.
    func save(_ job: RewriteJob, of tenant: String, _ days: [SegmentIndex.Day]) throws {
        let values = job.checkpoints(days).prefix(Self.checkpointsMax).map { String($0, radix: 16) }
        if values == progress.rows(of: tenant)[job.name]??.values ?? [] { return }
        try store.exclusively { try progress.commit([DocumentKey(tenant, job.name): Row(values)]) }
    }

    /// Blocks.
    func removeProgress(where isObsolete: (_ tenant: String, _ job: String) -> Bool) throws {
        let obsolete = progress.all.keys.filter { isObsolete($0.tenant, $0.id) }
        if obsolete.isEmpty { return }
        try store.exclusively { try progress.commit([:], removing: obsolete) }
    }
}
