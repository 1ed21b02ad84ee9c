extension VectorFunction {
    static let sum = totals { $0.sum }
}
