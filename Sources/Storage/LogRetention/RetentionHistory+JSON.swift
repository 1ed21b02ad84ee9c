import JSONCoding
import LogCatalog
import LogModel

/// The body of the record `retention_history` (docs/format/catalog.md#retention-history).
extension RetentionHistory {
    private struct Stored: Codable {
        let time: Timestamp
        @OmitEmpty var jump: [Int64]
        @OmitEmpty var policies: [StoredEntry]
    }

    public var text: String {
        let pair = jump.map { [$0.since, $0.offset] } ?? []
        return JSONCoder.text(of: Stored(time: time, jump: pair, policies: entries.map { StoredEntry($0) }))
    }

    public init?(text: String) {
        do {
            let stored = try JSONCoder.decode(Stored.self, from: text)
            let jump = stored.jump.count == 2 ? Jump(since: stored.jump[0], offset: stored.jump[1]) : nil
            self = RetentionHistory(time: stored.time, jump: jump, entries: try stored.policies.map { try $0.entry() })
        } catch { return nil }
    }
}

private struct StoredEntry: Codable {
    @OmitEmpty var nodes: [UInt64] = []
    let ended: Timestamp?
    let grace: Int64?
    let sizeMax: Int
    let `default`: StoredRules
    let tenants: [String: StoredRules]
    /// The default is the tenant without a name.
    @OmitEmpty var tenantSizeMax: [String: Int] = [:]
    @OmitEmpty var ageRules: [String: [String]] = [:]

    init(_ entry: RetentionHistory.Entry) {
        let policy = entry.policy
        (ended, grace, sizeMax) = (entry.ended, entry.grace, policy.bytesMax)
        self.default = StoredRules(policy.others)
        tenants = policy.tenants.mapValues { StoredRules($0) }
        nodes = entry.nodes.sorted()
        tenantSizeMax = policy.tenantSizes.tenants
        if policy.tenantSizes.others > 0 { tenantSizeMax[""] = policy.tenantSizes.others }
        ageRules = policy.ageFingerprints
    }

    func entry() throws -> RetentionHistory.Entry {
        guard tenantSizeMax.values.allSatisfy({ $0 >= 0 }) else { throw FormatError(.invalid("a size is negative"), at: 0) }
        let sizes = TenantSizeLimits(tenants: tenantSizeMax.filter { !$0.key.isEmpty }, others: tenantSizeMax[""] ?? 0)
        let policy = try RetentionPolicy(
            tenants: tenants.mapValues { try $0.rules() }, others: self.default.rules(), bytesMax: sizeMax, tenantSizes: sizes,
            ageFingerprints: ageRules)
        return RetentionHistory.Entry(policy: policy, nodes: Set(nodes), ended: ended, grace: grace ?? 0)
    }
}

private struct StoredRules: Codable {
    struct Rule: Codable {
        @OmitEmpty var match: [StoredMatcher]
        let priority: Int
        let period: Int64
    }

    let period: Int64
    @OmitEmpty var streams: [Rule] = []

    init(_ rules: RetentionRules) {
        period = rules.period
        streams = rules.rules.map { Rule(match: $0.matching.matchers.map { StoredMatcher($0) }, priority: $0.priority, period: $0.period) }
    }

    func rules() throws -> RetentionRules {
        let rules = try streams.map {
            RetentionRules.Rule(matching: try LabelMatching($0.match.map(\.matcher)), priority: $0.priority, period: $0.period)
        }
        return RetentionRules(period: period, rules: rules)
    }
}
