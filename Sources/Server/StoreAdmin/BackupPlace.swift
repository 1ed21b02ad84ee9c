import Glibc
import LogCatalog
import LogModel
import ServerConfig
import StoreTools

/// How to reach a backup location. The catalog lists those that commands have used, so that the
/// server keeps them current too (docs/format/records.md).
struct BackupPlace: Hashable, Sendable {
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

    /// Reads the members that ``add(to:)`` has written.
    init?(in json: JSONValue) {
        guard let location = json["location"]?.string else { return nil }
        self.init(location, region: json["region"]?.string, endpoint: json["endpoint"]?.string)
    }

    func add(to json: inout JSONMembers) {
        json.set("location", JSONValue.text(location))
        if let region { json.set("region", JSONValue.text(region)) }
        if let endpoint { json.set("endpoint", JSONValue.text(endpoint)) }
    }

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

    var key: CatalogRecord.Key {
        CatalogRecord.Key(.restore, tenant: "", id: AccessState.locationPrefix + location)
    }

    /// Returns the listed places, the most recently added first.
    static func listed(in rules: RuleState) throws -> [BackupPlace] {
        try AccessState.locations(in: rules).map { try JSONValue(parsing: Array($0.body.utf8)) }
            .sorted { $0["added"]?.integer ?? 0 > $1["added"]?.integer ?? 0 }
            .compactMap(BackupPlace.init(in:))
    }

    func record(at now: Timestamp) -> CatalogRecord {
        var json = JSONMembers()
        add(to: &json)
        json.set("added", now)
        return CatalogRecord(key: key, body: json.value.text)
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
