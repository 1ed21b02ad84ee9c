extension VectorFunction {
    static let stdvar = totals { $0.squares / Double($0.count) }
}
