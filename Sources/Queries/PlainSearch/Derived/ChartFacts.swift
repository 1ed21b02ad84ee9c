import LogModel
import LogQL

/// The facts about a metric query that its chart needs.
public struct ChartFacts: Sendable {
    /// The log query of its first range aggregation; nil if it reads no lines.
    public let lines: LogQuery?
    /// That aggregation's range in nanoseconds; nil for a variable such as `$__auto`.
    public let range: Int64?
    public let offset: Int64
    /// The labels that `label_replace` and `label_join` write, which its lines lack.
    public let writtenLabels: [String]
    /// Grafana's name for the unit of its values; empty unless that is certain.
    public let unit: String
    /// The number of series that an outermost `topk` or `bottomk` keeps at each step.
    public let ranking: (count: Int, isBottom: Bool)?
    /// Whether it reads stored series, which may have fewer samples than a chart has steps.
    public let readsSeries: Bool

    /// Returns nil for a log query.
    public init?(typed text: String) throws(SyntaxError) {
        guard case .metric(let query) = try Query(typed: text),
            case .metric(let longer) = try Query(typed: text, variableRange: "2m")
        else { return nil }
        let aggregations = query.rangeAggregations
        let first = aggregations.first
        lines = first?.log
        range = first?.range == longer.rangeAggregations.first?.range ? first?.range : nil
        offset = first?.offset ?? 0
        writtenLabels = query.writtenLabels
        unit = aggregations.count == 1 ? query.unit : ""
        ranking = query.ranking
        readsSeries = aggregations.contains { $0.log.matchers.contains { $0.name == "__metric__" } }
    }
}

extension MetricQuery {
    fileprivate var writtenLabels: [String] {
        switch self {
        case .labelReplace(let replace): replace.inner.writtenLabels + [replace.destination]
        case .labelJoin(let join): join.inner.writtenLabels + [join.destination]
        case .vector(let vector): vector.inner.writtenLabels
        case .function(let call): call.inner.writtenLabels
        case .binary(let binary): binary.left.writtenLabels + binary.right.writtenLabels
        case .range, .literal, .constantVector: []
        }
    }

    fileprivate var ranking: (count: Int, isBottom: Bool)? {
        guard case .vector(let vector) = self, vector.grouping == nil, let count = vector.parameter
        else { return nil }
        return (count, vector.operation == .bottomk)
    }

    /// The unit of a query that has one range aggregation.
    fileprivate var unit: String {
        switch self {
        case .range(let aggregation): return aggregation.unit
        case .vector(let vector):
            return vector.operation == .count || vector.operation == .stdvar
                ? "" : vector.inner.unit
        case .binary(let binary):
            let scaling: [BinaryOperation.Operator] = [.multiply, .divide, .modulo, .power]
            if binary.returnBool || scaling.contains(binary.op) { return "" }
            let left = binary.left.unit
            return left.isEmpty ? binary.right.unit : left
        case .labelReplace(let replace): return replace.inner.unit
        case .labelJoin(let join): return join.inner.unit
        case .function(let call): return call.inner.unit
        case .literal, .constantVector: return ""
        }
    }
}

extension RangeAggregation {
    fileprivate var unit: String {
        switch operation {
        case .bytesRate: "Bps"
        case .bytesOverTime: ValueUnit.bytes.rawValue
        case .rate, .rateCounter, .stdvarOverTime, .absentOverTime: ""
        default: unwrap?.unit.rawValue ?? ""
        }
    }
}

extension Unwrap {
    fileprivate var unit: ValueUnit {
        switch conversion {
        case .duration, .durationSeconds: .seconds
        case .bytes: .bytes
        default: ValueUnit(inName: label)
        }
    }
}
