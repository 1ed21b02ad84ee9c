extension VectorFunction {
    static let max = totals { $0.greatest }
}
