/// A typed and versioned piece of state, possibly of a newer release (docs/format/records.md).
public struct CatalogRecord: Equatable, Codable, Sendable {
    public struct Key: Hashable, Comparable, Codable, Sendable {
        public var kind: String
        /// Empty for a record of the whole store.
        public var tenant: String
        public var id: String

        public init(kind: String, tenant: String, id: String) {
            self.kind = kind
            self.tenant = tenant
            self.id = id
        }

        public init(_ kind: RecordKind, tenant: String, id: String) {
            self.init(kind: kind.rawValue, tenant: tenant, id: id)
        }

        public static func < (left: Self, right: Self) -> Bool {
            (left.kind, left.tenant, left.id) < (right.kind, right.tenant, right.id)
        }
    }

    private let kind: String
    private let tenant: String
    private let id: String
    public var version: Int
    /// Whether a release that does not know the kind or version must reject the catalog.
    public var mustUnderstand: Bool
    public var body: String

    public init(key: Key, version: Int, mustUnderstand: Bool, body: String) {
        (kind, tenant, id) = (key.kind, key.tenant, key.id)
        self.version = version
        self.mustUnderstand = mustUnderstand
        self.body = body
    }

    /// Creates a record with the flag that this release writes for its kind.
    public init(key: Key, version: Int = 1, body: String) {
        let mustUnderstand = RecordKind(rawValue: key.kind)?.mustUnderstand ?? false
        self.init(key: key, version: version, mustUnderstand: mustUnderstand, body: body)
    }

    public var key: Key { Key(kind: kind, tenant: tenant, id: id) }

    /// Nil if this release does not know the kind, or this version of it.
    public var understoodKind: RecordKind? {
        RecordKind(rawValue: key.kind).flatMap { version <= $0.version ? $0 : nil }
    }

    /// The kind and version, for messages. The body may contain a secret.
    public var summary: String { "a record of kind \"\(key.kind)\", version \(version)" }
}

/// An idempotent change of records.
public struct RecordChange: Equatable, Sendable {
    public private(set) var putting: [CatalogRecord.Key: CatalogRecord] = [:]
    public private(set) var removing: Set<CatalogRecord.Key> = []

    public init(putting records: some Sequence<CatalogRecord> = [CatalogRecord]()) {
        for record in records { put(record) }
    }

    public var isEmpty: Bool { putting.isEmpty && removing.isEmpty }

    public var sorted: [CatalogRecord] { putting.values.sorted { $0.key < $1.key } }

    public mutating func put(_ record: CatalogRecord) {
        putting[record.key] = record
        removing.remove(record.key)
    }

    public mutating func remove(_ key: CatalogRecord.Key) {
        putting[key] = nil
        removing.insert(key)
    }

    /// An empty body removes the record.
    public mutating func set(_ key: CatalogRecord.Key, to body: String, version: Int = 1) {
        if body.isEmpty { return remove(key) }
        put(CatalogRecord(key: key, version: version, body: body))
    }

    public func apply(to records: inout [CatalogRecord.Key: CatalogRecord]) {
        for key in removing { records[key] = nil }
        records.merge(putting) { $1 }
    }
}
