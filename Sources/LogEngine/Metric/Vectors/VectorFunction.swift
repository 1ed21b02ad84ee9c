import LogQL

/// What a vector aggregation makes of the series of a group. Each has a file of its own beside this one.
enum VectorFunction: Sendable {
    /// One value of all at each point.
    case totals(@Sendable (Moments) -> Double)
    /// At each point those with the greatest or the least values.
    case best(greatest: Bool, isInstantOnly: Bool = false)
    /// All of them, by their values.
    case ordered(descending: Bool)

    /// Whether series stay as they are, with all their labels.
    var chooses: Bool {
        switch self {
        case .totals: false
        case .best, .ordered: true
        }
    }
}

extension VectorAggregation.Operation {
    var function: VectorFunction {
        switch self {
        case .sum: .sum
        case .avg: .avg
        case .min: .min
        case .max: .max
        case .count: .count
        case .stddev: .stddev
        case .stdvar: .stdvar
        case .topk: .topk
        case .bottomk: .bottomk
        case .approxTopk: .approxTopk
        case .sort: .sort
        case .sortDesc: .sortDesc
        }
    }
}
