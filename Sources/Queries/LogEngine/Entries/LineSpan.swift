import LogModel
import LogQL
import LogScan

/// A time in which a pipeline may pass lines.
struct LineSpan {
    var time: TimeRange
    /// Its lines can have only these ascending timestamps; nil: any.
    var timestamps: [Timestamp]?
}

/// A pipeline passes no line where a log query of its first stages has found none. So the
/// histogram, the counts and the refinements of a search read only the times of its lines.
extension CacheView {
    private static let prefixStagesMax = 8
    /// Each span is a scan, so lines are divided only at so many long pauses.
    private static let pausesMax = 7
    private static let pauseMin = 3600 * Timestamp.nanosecondsPerSecond

    /// Returns ascending spans that have all lines of a pipeline within a time.
    func spans(of time: TimeRange, withLinesOf plan: PipelinePlan) -> [LineSpan] {
        guard plan.isCacheable, !plan.keepsAllRows, !isRecurring else {
            return [LineSpan(time: time)]
        }
        let stages = plan.query.stages.prefix(Self.prefixStagesMax).prefix(while: \.filtersAlike)
        for last in stages.indices.reversed() {
            var prefix = plan.query
            prefix.stages = Array(stages[...last])
            var question = question(forEntriesOf: prefix)
            for form in Self.entryForms {
                question.phase = form
                if let spans = Self.spans(of: time, in: peeking.entries(question)) { return spans }
            }
        }
        return [LineSpan(time: time)]
    }

    /// Nil unless most of the time is known: blocks that reach into two spans are read twice.
    private static func spans(of time: TimeRange, in kept: KeptEntries) -> [LineSpan]? {
        guard let known = kept.knownTimes(in: time).max(by: { $0.nanoseconds < $1.nanoseconds }),
            known.nanoseconds >= time.nanoseconds / 2
        else { return nil }
        let times = Set(kept.findings.entries.map(\.time).filter(known.contains)).sorted()
        func pause(before place: Int) -> Int64 { times[place].saturatingSubtract(times[place - 1]) }
        let long = times.indices.dropFirst().filter { pause(before: $0) >= pauseMin }
        let cuts = long.sorted { pause(before: $0) > pause(before: $1) }.prefix(pausesMax).sorted()
        var spans = time.gaps(between: [known]).map { LineSpan(time: $0) }
        for (start, end) in zip([0] + cuts, cuts + [times.count]) where start < end {
            let hull = TimeRange(first: times[start], last: times[end - 1])
            spans.append(LineSpan(time: hull, timestamps: Array(times[start..<end])))
        }
        return spans.sorted { $0.time.start < $1.time.start }
    }
}

extension QueryContext {
    /// See ``CacheView/spans(of:withLinesOf:)``.
    func spans(of time: TimeRange, withLinesOf plan: PipelinePlan) -> [LineSpan] {
        let spans = cache?.spans(of: time, withLinesOf: plan) ?? [LineSpan(time: time)]
        if spans.first?.time != time { trace { $0.usedCache = true } }
        return spans
    }
}

extension Stage {
    /// Whether it lets the same lines through in every query. Which malformed lines `json` reports,
    /// and whether a format runs at all, depends on what the query reads.
    fileprivate var filtersAlike: Bool {
        switch self {
        case .lineFilter, .labelFilter, .search, .headline, .autoparse, .regexp, .pattern: true
        case .fingerprint, .fingerprintVariant, .elements, .outcomes: true
        case .logfmt(let stage): !stage.strict
        default: false
        }
    }
}
