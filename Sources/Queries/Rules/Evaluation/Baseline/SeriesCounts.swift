import LogModel

/// Counts the lines of one series in spans before a fixed time. Each count is queried once, when it
/// is first needed.
struct SeriesCounts: Sendable {
    /// A length of time that ends `offset` before the time of the counts.
    struct Span: Hashable {
        var length: Int64
        var offset: Int64 = 0
    }

    enum Kind {
        case all
        /// The numerator of a share, or else the rule's measure.
        case measured
        /// A high quantile of the values whose level the rule measures.
        case highLevel
        case ofEverySeries
    }

    struct Key: Hashable {
        var kind: Kind
        var span: Span
    }

    /// The counts that have been queried.
    struct Known: Sendable {
        let time: Timestamp
        fileprivate var counts: [Key: Double] = [:]
    }

    private let series: Labels
    private let source: CandidateCounts
    private let evaluation: RuleEvaluation
    private(set) var known: Known

    init(
        _ series: Labels, at time: Timestamp, _ source: CandidateCounts,
        _ evaluation: RuleEvaluation
    ) {
        self.series = series
        self.source = source
        self.evaluation = evaluation
        known = Known(time: time)
    }

    /// Takes over the counts of an earlier evaluation, if they are for the same time.
    mutating func adopt(_ other: Known?) {
        if let other, other.time == known.time { known = other }
    }

    mutating func count(_ kind: Kind, in span: Span) async throws(RuleRun.Failure) -> Double {
        let key = Key(kind: kind, span: span)
        if let count = known.counts[key] { return count }
        let count = try await source.count(key, of: series, at: known.time, evaluation)
        known.counts[key] = count
        return count
    }
}

extension SeriesCounts.Span {
    static let minute = 60 * Int64.nanosecondsPerSecond
    static let hour = 60 * minute
    static let day = 24 * hour
    static let week = 7 * day
    /// In a longer window, the times of day that are compared would overlap.
    static let windowMax = 2 * hour

    /// Returns the lengths through which a window grows.
    static func lengths(from window: Int64) -> [Int64] {
        Array(sequence(first: window) { 2 * $0 }.prefix { $0 <= windowMax })
    }
}
