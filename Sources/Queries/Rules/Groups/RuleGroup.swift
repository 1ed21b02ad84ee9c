import LogModel

/// Rules that are evaluated together, one after the other, at the same times.
public struct RuleGroup: Equatable, Sendable {
    public enum Lateness: Equatable, Sendable {
        /// Rules wait for each source as long as the server has found it to be late.
        case automatic
        /// Rules are evaluated again for lines that arrive up to so many nanoseconds late; 0 disables.
        case fixed(Int64)
    }

    public var name: String
    /// Nanoseconds; 0: as the server says.
    public var interval: Int64 = 0
    /// Most alerts or series of one rule; 0 and below: no limit.
    public var limit = 0
    /// Queries look at so long before the evaluation, for lines that come late; nanoseconds.
    public var queryOffset: Int64 = 0
    /// The key `max_lateness`; nil: as `ruler.wait_for_late_lines` says.
    public var lateness: Lateness?
    /// Whether its recorded series are not stored in Sigyn.
    public var isRemoteWriteOnly = false
    /// Of all rules, below their own.
    public var labels: [Label] = []
    public var rules: [Rule] = []

    public static let latenessMax: Int64 = 7 * 86_400 * .nanosecondsPerSecond
    /// The maximum number of evaluations within `max_lateness`.
    static let lateStepsMax: Int64 = 25_000

    public init(name: String) { self.name = name }

    /// The duration in `max_lateness`; 0 if it has none.
    public var maxLateness: Int64 { if case .fixed(let duration)? = lateness { duration } else { 0 } }

    /// Whether a server has this group, which may be one that keeps less of it.
    public func isKept(as other: RuleGroup) -> Bool {
        var reduced = self
        // The server compiles a search for its own tenant.
        for (index, kept) in zip(rules.indices, other.rules) {
            guard let search = kept.condition, search == rules[index].condition else { continue }
            reduced.rules[index].expression = kept.expression
        }
        if reduced == other { return true }
        (reduced.queryOffset, reduced.lateness, reduced.labels) = (0, nil, [])
        for index in reduced.rules.indices { reduced.rules[index].keepFiringTime = 0 }
        return reduced == other
    }
}

/// One alerting or recording rule.
public struct Rule: Equatable, Sendable {
    public enum Kind: String, Sendable {
        case alert, record
    }

    public var kind: Kind
    /// Of the alert, or of the recorded series.
    public var name: String
    /// LogQL, as it was written or as its ``condition`` was compiled.
    public var expression: String
    /// For so long an alert is pending; nanoseconds.
    public var pendingTime: Int64 = 0
    /// For so long it goes on firing when its reason is gone; nanoseconds.
    public var keepFiringTime: Int64 = 0
    /// Sorted by name in byte order, as annotations are. Texts of an alerting rule are templates.
    public var labels: [Label] = []
    public var annotations: [Label] = []

    public init(_ kind: Kind, _ name: String, _ expression: String) {
        self.kind = kind
        self.name = name
        self.expression = expression
    }
}
