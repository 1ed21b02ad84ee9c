import LogModel
import LogQL

/// The timestamps of lines that an import has stored. Late evaluation does not notify the periods in them.
public struct ImportRange: Equatable, Sendable {
    /// The ``key(of:)`` of the rules' selector that matches the lines; empty for all selectors.
    public var selector: String
    public var first: Timestamp
    public var last: Timestamp
    /// The time by which the lines are stored.
    public var until: Timestamp
    /// The times of the lines, if a restore or an undo has brought them back; empty for an import.
    public var restored: [TimeRange] = []

    public init(selector: String, first: Timestamp, last: Timestamp, until: Timestamp) {
        self.selector = selector
        self.first = first
        self.last = last
        self.until = until
    }

    public static func key(of selector: [Matcher]) -> String {
        String(CRC32C.checksum(Array(LogQuery(matchers: selector).description.utf8)), radix: 16)
    }
}

extension GroupRun {
    /// An upper bound on the age of the lines that late evaluation reads.
    ///
    /// - Parameter limit: how long a window can stay undecided.
    public func lateReach(limit: Int64) -> Int64 {
        let lookbacks = rules.flatMap { run in
            run.compiled.aggregations.map { $0.range.saturatingAdd($0.offset).saturatingAdd(run.rule.pendingTime) }
        }
        let wait = max(group.maxLateness, min(limit, RuleGroup.latenessMax))
        return (lookbacks.max() ?? 0).saturatingAdd(group.queryOffset).saturatingAdd(3 * wait)
    }

    /// The distinct selectors of the rules that are evaluated again for late lines.
    public var lateSelectors: Set<[Matcher]> { Set(rules.filter(\.reviewsSteps).flatMap(\.compiled.selectors)) }
}
