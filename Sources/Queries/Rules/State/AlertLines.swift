import LogModel
import LogQL
import LokiAPI

/// The lines behind an alert: what its rule counts, of the alert's own series.
public struct AlertLines: Equatable, Sendable {
    public var query: LogQuery
    /// Of the range that is counted, and how far it lies back; nanoseconds.
    public var range: Int64
    public var offset: Int64
    /// False where the query's lines may belong to another alert.
    public var isExact: Bool
    /// The only labels that its lines have; nil: the rule aggregates all others away.
    private var names: Set<String>?

    public func lineQuery(at time: Timestamp) -> LineQuery { LineQuery(query: query, times: times(at: time), labelNames: names) }

    /// Nil where the rule reads no lines.
    ///
    /// - Parameter series: the labels that the rule's query has returned.
    public init?(_ rule: CompiledRule, series: Labels) {
        guard case .metric(let metric) = rule.query, let source = Self.source(of: metric) else { return nil }
        (query, range, offset, isExact) = (source.range.log.withoutSort, source.range.range, source.range.offset, source.isExact)
        names = source.removed?.union(series.pairs.map(\.name))
        // What is missing has no lines.
        if source.range.operation == .absentOverTime {
            names = nil
            return
        }
        let known = Set(query.matchers.filter { $0.operation == .equal }.map(\.name))
        // A series that lacks a label of the grouping has only the lines that lack it, too.
        for name in source.grouped.union(series.pairs.map(\.name)).subtracting(known).subtracting(source.replaced).sorted() {
            query.stages.append(.labelFilter(.string(Matcher(name, .equal, series[name] ?? ""))))
        }
    }

    /// Of the lines that were counted at this time.
    public func times(at time: Timestamp) -> TimeRange {
        // Such ranges may be longer than there are times.
        func earlier(_ time: Timestamp, _ span: Int64) -> Timestamp {
            let (result, overflow) = time.subtractingReportingOverflow(span)
            return overflow ? (span > 0 ? .min : .max) : result
        }
        let end = earlier(time, offset)
        return TimeRange(start: earlier(end, range), end: min(end, .max - 1) + 1)
    }

    private struct Source {
        var range: RangeAggregation
        /// The labels that a `by` keeps up to the result, and those that `label_replace` writes.
        var grouped = Set<String>()
        var replaced = Set<String>()
        /// The labels that `without` and `unwrap` remove; nil: all that are not grouped.
        var removed: Set<String>? = []
        var isExact = true
        /// Whether a binary operation has dropped some series by those of another range.
        var isFiltered = false

        mutating func group(_ grouping: Grouping?) {
            removed = grouping?.without == true ? removed?.union(grouping?.labels ?? []) : nil
            if isFiltered { isExact = false }
            if grouping?.without == true { grouped.subtract(grouping?.labels ?? []) } else { grouped = Set(grouping?.labels ?? []) }
        }
    }

    private static func source(of query: MetricQuery) -> Source? {
        var found: Source?
        switch query {
        case .range(let aggregation) where aggregation.operation == .newErrors:
            found = Source(range: aggregation.errorCounts, replaced: [ErrorLabel.resolved])
            found?.group(Grouping(without: false, labels: ErrorLabel.identifying))
        case .range(let aggregation):
            found = Source(range: aggregation)
            found?.removed = Set([aggregation.unwrap?.label, aggregation.countedLabel].compactMap(\.self))
            if let grouping = aggregation.grouping { found?.group(grouping) }
        case .vector(let aggregation):
            found = source(of: aggregation.inner)
            // `topk` and `sort` keep all labels.
            if aggregation.parameter == nil && ![.sort, .sortDesc].contains(aggregation.operation) { found?.group(aggregation.grouping) }
        case .binary(let operation):
            let (left, right) = (source(of: operation.left), source(of: operation.right))
            found = left ?? right
            if operation.op == .or, let right, right.range.log != left?.range.log { found?.isExact = left == nil }
            if left != nil && right != nil && (operation.op.isSetOperation || operation.op.isComparison) { found?.isFiltered = true }
            if operation.matching?.labels.isEmpty == false && !operation.op.isSetOperation {
                found?.grouped = []
                found?.isExact = false
            }
        case .labelReplace(let replace):
            found = source(of: replace.inner)
            found?.replaced.insert(replace.destination)
            found?.isExact = false
        case .labelJoin(let join):
            found = source(of: join.inner)
            found?.replaced.insert(join.destination)
            found?.isExact = false
        case .function(let call): found = source(of: call.inner)
        case .literal, .constantVector: break
        }
        return found
    }

    /// The server's own page with these lines.
    public func link(externalURL: String, tenant: String?, at time: Timestamp) -> String {
        let times = times(at: time)
        func escaped(_ text: String) -> String { LinkText.escaped(text) }
        let span = "&from=\(escaped(RFC3339.text(times.start)))&to=\(escaped(RFC3339.text(times.end - 1)))"
        return externalURL + "/#q=\(escaped(query.description))" + span + (tenant.map { "&org=" + escaped($0) } ?? "")
    }
}
