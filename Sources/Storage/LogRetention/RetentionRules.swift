import LogModel

/// How long a tenant's entries are kept: one period for all, and others for the streams that a selector picks.
///
///     RetentionRules(period: 30 days, rules: [Rule(matching: {env="dev"}, priority: 1, period: 1 day)])
public struct RetentionRules: Equatable, Sendable {
    public struct Rule: Equatable, Sendable {
        public var matching: LabelMatching
        /// Of the rules that match a stream the one with the highest counts; of equal ones the first.
        public var priority: Int
        /// Nanoseconds; 0 keeps all, whatever the size limit.
        public var period: Int64

        public init(matching: LabelMatching, priority: Int, period: Int64) {
            self.matching = matching
            self.priority = priority
            self.period = period
        }

        public static func == (a: Rule, b: Rule) -> Bool {
            a.matching.matchers == b.matching.matchers && a.priority == b.priority && a.period == b.period
        }
    }

    /// Nanoseconds, for streams that no rule picks; 0 keeps all, within the size limit.
    public let period: Int64
    /// The highest priority first.
    public let rules: [Rule]
    /// The periods there are, without 0, ascending.
    let periods: [Int64]

    public init(period: Int64 = 0, rules: [Rule] = []) {
        self.period = period
        self.rules = rules.enumerated().sorted { a, b in
            a.element.priority == b.element.priority ? a.offset < b.offset : a.element.priority > b.element.priority
        }.map(\.element)
        periods = Set(rules.map(\.period) + [period]).filter { $0 > 0 }.sorted()
    }

    /// Nanoseconds that entries of this stream are kept; 0: for ever.
    public func period(of labels: Labels) -> Int64 {
        rules.first { $0.matching.matches(labels) }?.period ?? period
    }

    /// Returns whether a rule exempts this stream from the size limit.
    func keepsForever(_ labels: Labels) -> Bool { rules.first { $0.matching.matches(labels) }?.period == 0 }

    /// Which streams the rules exempt from the size limit; nil if that depends on their labels.
    var keptShare: KeptShare? {
        if !rules.contains(where: { $0.period == 0 }) { return .nothing }
        return rules.allSatisfy { $0.period == 0 } && rules.contains(where: \.matching.matchers.isEmpty) ? .everything : nil
    }

    /// Returns these rules with a last one that keeps all other streams forever.
    ///
    /// It is a rule and not a flag, so that nodes of an older release preserve it when they rewrite the stored history.
    public func keepingOthersForever() throws(RegexError) -> RetentionRules {
        let last = Rule(matching: try LabelMatching([]), priority: rules.last?.priority ?? 0, period: 0)
        return RetentionRules(period: 0, rules: rules + [last])
    }

    /// Returns the shortest period of any stream that `other` may keep longer; nil if there is no such stream.
    func shortestPeriod(below other: RetentionRules) -> Int64? {
        let (rules, otherRules) = (selectiveRules, other.selectiveRules)
        let isComparable = rules.map(\.matching.matchers) == otherRules.map(\.matching.matchers)
        let ours = rules.map(\.period) + [period]
        let theirs = isComparable ? otherRules.map(\.period) + [other.period] : ours.map { _ in other.longest ?? 0 }
        return zip(ours, theirs).filter { $0 > 0 && ($1 <= 0 || $1 > $0) }.map(\.0).min()
    }

    /// Without the rule of ``keepingOthersForever()``, which changes no period.
    private var selectiveRules: [Rule] { rules.filter { !$0.matching.matchers.isEmpty || $0.period != period } }

    /// After so many nanoseconds nothing of the tenant is left; nil: some streams are kept for ever.
    var longest: Int64? {
        period <= 0 || rules.contains { $0.period <= 0 } ? nil : periods.last
    }
}
