extension VectorFunction {
    static let avg = totals { $0.sum / Double($0.count) }
}
