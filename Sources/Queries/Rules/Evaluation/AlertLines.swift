import LogModel
import LogQL
import LokiAPI

/// The lines that cause an alert, of its own series: the failed ones of a ratio, the slow ones of
/// a latency.
public struct AlertLines: Sendable {
    public var query: LogQuery
    /// The range that is counted, and how far it lies back; nanoseconds.
    public let range: Int64
    public let offset: Int64
    /// False where the query's lines may belong to another alert.
    public let isExact: Bool
    /// Whether the alert fires because too few of them arrive.
    let isSilence: Bool
    /// The side of an `or` that counts them.
    let condition: MetricQuery?
    /// The labels of the series that its lines have too.
    let labels: [Matcher]
    /// The fields that the rule's own stages compare with text.
    let filteredNames: Set<String>
    let unwrappedName: String?
    /// The measured label, if no threshold selects the lines by it.
    private(set) var measure: (label: String, isLow: Bool)?
    /// The only labels that its lines have; nil: the rule aggregates all others away.
    private let names: Set<String>?

    /// Returns those of the first side of an `or`, or nil if the rule reads no lines.
    ///
    /// - Parameter series: the labels that the rule's query has returned.
    public init?(_ rule: CompiledRule, series: Labels) {
        guard let first = Self.all(of: rule.query, series: series).first else { return nil }
        self = first
    }

    static func all(of query: Query, series: Labels) -> [AlertLines] {
        guard case .metric(let metric) = query else { return [] }
        return LineSource.all(of: metric).map { AlertLines($0, series: series) }.filter { lines in
            lines.query.matchers.allSatisfy {
                !lines.isExact || $0.operation != .equal || series[$0.name] ?? $0.value == $0.value
                    || lines.query.stages.contains(where: \.formatsLabels)
            }
        }
    }

    private init(_ source: LineSource, series: Labels) {
        query = source.range.log.withoutSort
        range = source.range.range
        offset = source.range.offset
        isExact = source.isExact
        isSilence = source.isSilence
        condition = source.condition
        filteredNames = Set(source.range.log.stages.flatMap(\.fieldMatchers).map(\.name))
        unwrappedName = source.range.unwrap?.label
        let isAbsence = source.range.operation == .absentOverTime
        names = isAbsence ? nil : source.removed?.union(series.pairs.map(\.name))
        let known = Set(query.matchers.filter { $0.operation == .equal }.map(\.name))
        // A series that lacks a label of the grouping has only the lines that lack it, too.
        let own = source.grouped.union(series.pairs.map(\.name)).subtracting(source.replaced)
        let open = isAbsence ? [] : own.subtracting(known).sorted()
        labels = open.map { Matcher($0, .equal, series[$0] ?? "") }
        query.stages += labels.map { .labelFilter(.string($0)) }

        guard let unwrap = source.range.unwrap, !isSilence else { return }
        if source.isPerLine, let threshold = source.test.threshold, abs(threshold) < 1e18 {
            query.stages += unwrap.stages(reaching: threshold, isLow: source.test.isLow)
        } else {
            query.stages.append(.labelFilter(.string(Matcher(unwrap.label, .notEqual, ""))))
            measure = (unwrap.label, source.test.isLow)
        }
        query.stages += unwrap.filters.map(Stage.labelFilter).filter { !query.stages.contains($0) }
    }

    /// A filter cannot exclude the lines that have further labels, and so are of another series.
    func includes(_ labels: Labels) -> Bool {
        guard let names else { return true }
        return labels.pairs.allSatisfy { names.contains($0.name) }
    }

    /// Returns the window that was counted at this time.
    public func times(at time: Timestamp) -> TimeRange {
        let end = time.saturatingSubtract(offset)
        return TimeRange(start: end.saturatingSubtract(range), end: end.saturatingAdd(1))
    }
}

extension Unwrap {
    fileprivate func stages(reaching threshold: Double, isLow: Bool) -> [Stage] {
        let comparison: LabelFilter.Comparison = isLow ? .lessOrEqual : .greaterOrEqual
        let nanoseconds = min(max(threshold * (conversion.quantityScale ?? 1e9), 0), 1e18)
        let number = LabelFilter.number(name: label, comparison, threshold)
        let duration = LabelFilter.duration(name: label, comparison, Int64(nanoseconds))
        let size = LabelFilter.bytes(
            name: label, comparison, UInt64(max(threshold, 0).rounded(.up)))
        if conversion.quantityScale != nil {
            // A size also matches plain numbers, but without their fractions.
            let mayBeSize = conversion == .quantity && threshold >= 100
            return [.searching(label, anyOf: [number, duration] + (mayBeSize ? [size] : []))]
        }
        let filter = conversion == .none ? number : conversion == .bytes ? size : duration
        return [.labelFilter(filter), .labelFilter(.string(Matcher("__error__", .equal, "")))]
    }
}
