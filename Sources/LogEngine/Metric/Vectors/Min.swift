extension VectorFunction {
    static let min = totals { $0.least }
}
