import LogQL

/// What a vector aggregation makes of the series of a group.
enum VectorFunction: Sendable {
    /// One value of all at each point.
    case totals(@Sendable (SeriesTotals) -> Double)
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

/// The totals of the values that the series of a group have at one point.
struct SeriesTotals {
    /// Unlike 0, -0 keeps the sign of any number that is added to it.
    private(set) var sum = -0.0
    private(set) var extremes = Extremes()
    private(set) var moments = Moments()

    var count: Int { moments.count }

    mutating func add(_ value: Double) {
        sum += value
        extremes.add(value)
        moments.add(value)
    }
}

extension VectorAggregation.Operation {
    var function: VectorFunction {
        switch self {
        case .sum: .totals { $0.sum }
        case .avg: .totals { $0.sum / Double($0.count) }
        case .min: .totals { $0.extremes.least }
        case .max: .totals { $0.extremes.greatest }
        case .count: .totals { Double($0.count) }
        case .stddev: .totals { $0.moments.variance.squareRoot() }
        case .stdvar: .totals { $0.moments.variance }
        case .topk: .best(greatest: true)
        case .bottomk: .best(greatest: false)
        // Exact here; Loki estimates, and does so for instant queries only.
        case .approxTopk: .best(greatest: true, isInstantOnly: true)
        case .sort: .ordered(descending: false)
        case .sortDesc: .ordered(descending: true)
        }
    }
}
