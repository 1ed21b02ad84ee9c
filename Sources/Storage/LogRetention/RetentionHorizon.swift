import LogModel

/// ``RetentionRules`` at one moment: from when on the entries of a stream count. What is older is gone for every reader, though it may
/// lie in a segment until that is written anew.
public struct RetentionHorizon: Sendable {
    /// Of several policies the one that keeps a stream longest applies.
    let rules: [RetentionRules]
    private let now: Timestamp
    private let expiresNothing: Bool
    /// A reader's lookback and streams; see ``restricted(since:to:)``.
    private var oldest = Timestamp.min
    private var isVisible: (@Sendable (Labels) -> Bool)?

    /// Whether nothing is hidden: then no stream needs a look.
    public var isOff: Bool { expiresNothing && oldest == .min && isVisible == nil }

    public init(_ rules: RetentionRules, now: Timestamp) { self.init(longestOf: [rules], now: now) }

    init(longestOf rules: [RetentionRules], now: Timestamp) {
        self.rules = rules
        self.now = now
        expiresNothing = rules.isEmpty || rules.contains { $0.periods.isEmpty }
    }

    /// Returns the horizon of a reader, for whom older entries and invisible streams count as expired. It must not be used for deletion.
    public func restricted(since oldest: Timestamp, to isVisible: (@Sendable (Labels) -> Bool)?) -> RetentionHorizon {
        precondition(self.isVisible == nil, "a second restriction would lift the first")
        var horizon = self
        horizon.oldest = max(self.oldest, oldest)
        horizon.isVisible = isVisible
        return horizon
    }

    /// The same on nodes that have the same rules.
    public var checksum: UInt32 {
        let texts = rules.map { policy in
            policy.rules.reduce("\(policy.period)") { text, rule in
                rule.matching.matchers.reduce("\(text);\(rule.priority),\(rule.period)") {
                    "\($0),\($1.name)\($1.operation.rawValue)\($1.value)"
                }
            }
        }
        return expiresNothing ? 0 : CRC32C.checksum(Array(texts.sorted().joined(separator: "\n").utf8))
    }

    /// The first time that counts.
    public func start(of labels: Labels) -> Timestamp {
        if isVisible?(labels) == false { return .max }
        if expiresNothing { return oldest }
        return max(oldest, rules.lazy.map { start(after: $0.period(of: labels)) }.min() ?? .min)
    }

    /// Returns whether any of the policies exempts this stream from the size limit.
    public func keepsForever(_ labels: Labels) -> Bool { rules.contains { $0.keepsForever(labels) } }

    /// From then on all streams count.
    public var lastStart: Timestamp {
        if isVisible != nil { return .max }
        return max(oldest, rules.lazy.map { start(after: $0.periods.first ?? 0) }.min() ?? .min)
    }

    /// The first time that counts under each of the periods.
    public var periodStarts: [Timestamp] { expiresNothing ? [] : rules.flatMap(\.periods).map(start(after:)) }

    /// Whether everything up to `last` has expired in a stream with this period.
    func isPast(_ last: Timestamp, period: Int64) -> Bool { last < start(after: period) }

    /// How many of the periods there are have passed since `last`.
    public func periodsPassed(since last: Timestamp) -> Int { rules.reduce(0) { $0 + $1.periods.count { isPast(last, period: $0) } } }

    /// Returns whether any retention period has not ended for an entry of this time.
    public func promisesToKeep(_ time: Timestamp) -> Bool { rules.contains { $0.periods.contains { !isPast(time, period: $0) } } }

    /// The period of these labels, if it has passed since `last`.
    public func hasExpired(_ labels: Labels, last: Timestamp) -> Bool { last < start(of: labels) }

    /// Whether nothing of the tenant that is as old as `last` is kept.
    func isPastAll(_ last: Timestamp) -> Bool { !expiresNothing && rules.allSatisfy { isPast(last, period: $0.longest ?? 0) } }

    private func start(after period: Int64) -> Timestamp {
        if period <= 0 { return .min }
        let (start, overflow) = now.subtractingReportingOverflow(period)
        return overflow ? .min : start
    }
}
