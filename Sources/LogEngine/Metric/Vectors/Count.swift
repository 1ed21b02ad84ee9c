extension VectorFunction {
    static let count = totals { Double($0.count) }
}
