import LogModel

/// A rule group as a client has set it.
public struct RuleGroupRecord: Hashable, Codable, Sendable {
    /// What there is one group of.
    public struct Key: Hashable, Codable, Sendable {
        public var tenant: String
        public var namespace: String
        public var name: String

        public init(tenant: String, namespace: String, name: String) {
            self.tenant = tenant
            self.namespace = namespace
            self.name = name
        }
    }

    private let tenant: String
    private let namespace: String
    private let name: String
    /// The group as YAML. Nobody below the ruler reads it.
    public var body: String
    /// When it was set.
    public var changed: Timestamp

    public init(_ key: Key, body: String, changed: Timestamp) {
        (tenant, namespace, name) = (key.tenant, key.namespace, key.name)
        self.body = body
        self.changed = changed
    }

    public var key: Key { Key(tenant: tenant, namespace: namespace, name: name) }
}

/// One atomic change of rules and records.
public struct RuleChange: Sendable, Equatable {
    /// New groups, or known ones with another body.
    public var putting: [RuleGroupRecord] = []
    /// Groups that are taken away, with what is known of them; one that is not there is no mistake.
    public var removing: [RuleGroupRecord.Key] = []
    /// What groups must know again after a restart, also of groups that come from files. An empty text removes it.
    public var remembering: [RuleGroupRecord.Key: String] = [:]
    /// The bodies that groups must still have, empty for an absent one; otherwise the change is refused as `changedConcurrently`. Only a
    /// shared catalog checks this, because any other has one writer. It is not stored.
    public var expecting: [RuleGroupRecord.Key: String] = [:]
    public var records = RecordChange()
    /// As `expecting`, for records. One that is not understood counts as absent.
    public var expectingRecords: [CatalogRecord.Key: String] = [:]

    public init() {}

    public init(copying state: RuleState) {
        (putting, remembering) = (state.groups, state.memories)
        records = RecordChange(putting: state.records.values)
    }

    public var isEmpty: Bool { putting.isEmpty && removing.isEmpty && remembering.isEmpty && records.isEmpty }
}

/// The part of a catalog that is independent of segments: rules and records.
public struct RuleState: Sendable, Equatable {
    /// By tenant, namespace and name.
    public var groups: [RuleGroupRecord] = []
    public var memories: [RuleGroupRecord.Key: String] = [:]
    /// Includes those that are not understood. Redactions and the retention history are in ``CatalogState``.
    public var records: [CatalogRecord.Key: CatalogRecord] = [:]

    public init() {}

    /// Returns the bodies of the records of one kind, without those of a newer version.
    public func bodies(of kind: RecordKind) -> [CatalogRecord.Key: String] {
        records.filter { $0.key.kind == kind.rawValue && $0.value.understoodKind != nil }.mapValues(\.body)
    }
}

/// Where rule groups are kept, and how far they are. Each node of many may read it again and again: what changes is put whole, and nothing
/// depends on what was there before. All calls block.
public protocol RuleCatalog: Sendable {
    func rules() throws(CatalogError) -> RuleState
    /// All of the change or nothing. After an unknown outcome the same change may be made again.
    func commit(_ change: RuleChange) -> CommitOutcome
}
