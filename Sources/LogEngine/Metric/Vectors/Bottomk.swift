extension VectorFunction {
    static let bottomk = best(greatest: false)
}
