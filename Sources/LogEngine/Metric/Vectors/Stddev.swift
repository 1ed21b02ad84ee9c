extension VectorFunction {
    static let stddev = totals { ($0.squares / Double($0.count)).squareRoot() }
}
