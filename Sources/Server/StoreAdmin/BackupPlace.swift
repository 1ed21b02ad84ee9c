import Glibc
import JSONCoding
import LogCatalog
import LogModel
import ServerConfig
import StoreTools

/// How to reach a backup location. The catalog lists those that commands have used, so that the
/// server keeps them current too (docs/format/records.md).
struct BackupPlace: Hashable, Codable, Sendable {
    private static let listedMax = 16

    /// An absolute path, or `s3://bucket/prefix`.
    let location: String
    let region: String?
    let endpoint: String?

    init(_ location: String, region: String? = nil, endpoint: String? = nil) {
        let resolved = Config.Backup.isBucket(location) ? nil : realpath(location, nil)
        defer { free(resolved) }
        self.location = resolved.map { String(cString: $0) } ?? location
        self.region = region
        self.endpoint = endpoint
    }

    /// The same place, also if its path has become a symbolic link since it was stored.
    var resolved: BackupPlace { BackupPlace(location, region: region, endpoint: endpoint) }

    func open(_ config: Config, clock: WallClock) throws -> StoreBackups {
        try StoreBackups(
            config, location: location, region: region, endpoint: endpoint, clock: clock)
    }

    /// Returns `backup.location`, if it is set, and then the other places, each once.
    static func configured(in config: Config, and others: [BackupPlace]) -> [BackupPlace] {
        let own = config.backup.location.isEmpty ? [] : [BackupPlace(config.backup.location)]
        return own + others.filter { !own.contains($0) }
    }

    // MARK: The catalog's list

    private struct Listing: Codable {
        let place: BackupPlace
        let added: Timestamp
    }

    var key: CatalogRecord.Key {
        CatalogRecord.Key(.restore, tenant: "", id: AccessState.locationPrefix + location)
    }

    /// Returns the listed places, the most recently added first.
    static func listed(in rules: RuleState) throws -> [BackupPlace] {
        try AccessState.locations(in: rules)
            .map { try JSONCoder.decode(Listing.self, from: $0.body) }
            .sorted { $0.added > $1.added }.map(\.place.resolved)
    }

    func record(at now: Timestamp) -> CatalogRecord {
        CatalogRecord(key: key, body: JSONCoder.text(of: Listing(place: self, added: now)))
    }

    /// Returns the change that adds this place to the list; it is empty if the list has it.
    func listing(in rules: RuleState, at now: Timestamp) throws -> RuleChange {
        var change = RuleChange()
        let listed = try Self.listed(in: rules)
        if listed.contains(self) { return change }
        for old in listed.dropFirst(Self.listedMax - 1) { change.records.remove(old.key) }
        change.records.put(record(at: now))
        return change
    }
}
