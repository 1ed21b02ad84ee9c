import LogCatalog
import LogModel

/// A request or a changed setting that will delete or mask lines of one tenant.
///
/// Its description has no filter, selector or redacted text, so it may go to logs and receivers.
public struct PendingDestruction: Equatable, Sendable, CustomStringConvertible {
    public enum Kind: String, CaseIterable, Sendable {
        case delete
        case redaction
        /// The ingest rules that have the same `after`.
        case ageRule = "age_rule"
        /// A rule for new lines that has lost its `after`, or was applied over the API.
        case ingestRule = "ingest_rule"
        case retention
        case sizeLimit = "size_limit"
        case clockJump = "clock_jump"

        public var isRequest: Bool { self == .delete || self == .redaction }
        public var waitsForGracePeriod: Bool { !isRequest && self != .ingestRule }
    }

    public let kind: Kind
    /// Empty for the defaults, which apply to tenants without overrides.
    public let tenant: String
    /// A request's ID, the fingerprint of age rules, or the name of a setting or rule.
    public let id: String
    /// The earliest time; nil while nodes disagree, or `deletion_mode` lets requests only hide.
    public var takesEffect: Timestamp?
    /// The timestamps of the lines that it can affect at that time.
    public var range = TimeRange.all
    public var lines = LineEstimate.unknown
    /// The rules' `after`, or the shortest period that was lowered.
    public var age: Int64?
    /// Empty if the configuration at hand lacks these rules.
    public var ruleNames: [String] = []
    /// Whether it changes lines, but removes none.
    public var onlyMasks: Bool
    /// Whether a request's cancel period has ended.
    public var isDue = false
    /// Whether the setting was applied over the API, and is in no file.
    public var isStored = false

    public init(_ kind: Kind, tenant: String, id: String, takesEffect: Timestamp?) {
        self.kind = kind
        self.tenant = tenant
        self.id = id
        self.takesEffect = takesEffect
        onlyMasks = kind == .redaction
    }

    /// Sets the range, and limits the estimate to the segments in it.
    public mutating func limit(to range: TimeRange, in segments: SegmentIndex) {
        self.range = range
        lines = LineEstimate(segments.tenants[tenant]?.records(in: range) ?? [])
    }

    /// Whether it deserves a warning. A mistaken unit does so before the first line arrives.
    public var needsAttention: Bool {
        if unitWarning != nil { return true }
        // Requests and rules often concern the newest lines, which the catalog does not know.
        if lines == .atMost(0) { return kind.isRequest || kind == .ageRule }
        return lines != .about(0)
    }

    public var unitWarning: String? { age.flatMap(MonthMistake.warning) }

    public var subject: String {
        let duration = age.map(DurationText.prometheus)
        let names = ruleNames.map { " `\($0)`" }.joined(separator: ",")
        let rules = (ruleNames.count == 1 ? "ingest rule" : "ingest rules") + names
        return switch kind {
        case .delete: "delete request \(id)"
        case .redaction: "redaction request \(id)"
        case .ageRule: rules + (duration.map { " (after: \($0))" } ?? " with `after`")
        case .ingestRule: isStored ? rules : "\(rules) (`after` was removed)"
        case .retention: "retention period" + (duration.map { " \($0)" } ?? "")
        case .sizeLimit: "size limit"
        case .clockJump: "expiry after a clock jump or downtime"
        }
    }

    public var schedule: String {
        if let takesEffect { return "when the wait ends at \(RFC3339.text(takesEffect))" }
        if kind.isRequest { return "once limits.deletion_mode is filter-and-delete" }
        return "once all nodes have had it for retention.grace_period"
    }

    /// How to stop it.
    public var remedy: String {
        switch kind {
        case .delete, .redaction:
            "run `logq delete cancel \(id) --org-id \(tenant)\(isDue ? " --force" : "")`"
        case .ageRule: "correct or remove the rule in the overrides file"
        case .ingestRule where isStored: "switch the rule off on the Usage page"
        case .retention where isStored: "raise the retention period on the Usage page"
        case .ingestRule: "put `after` back in the overrides file"
        case .retention where RetentionPolicy.isWithinSizeLimit(tenant):
            "raise \(id), or the period in the overrides file"
        case .retention, .sizeLimit: "raise \(id)"
        case .clockJump: "correct the clock, or raise the retention period"
        }
    }

    /// The description without the remedy.
    public var effect: String { effect(on: tenant.isEmpty ? "`defaults`" : "tenant \(tenant)") }

    public var description: String { "\(effect); to stop it, \(remedy)" }

    /// The description of a changed setting, without the names of its tenant and rules.
    public var anonymousDescription: String {
        var item = self
        item.ruleNames = []
        return "\(item.effect(on: "a tenant")); to stop it, \(remedy)"
    }

    private func effect(on owner: String) -> String {
        let verb = onlyMasks ? "mask" : "delete"
        let change = kind == .ingestRule ? "\(verb)s new lines" : "will \(verb) \(lines)"
        let text = "\(subject) of \(owner) \(change) \(schedule)"
        return unitWarning.map { "\(text) (\($0))" } ?? text
    }
}
