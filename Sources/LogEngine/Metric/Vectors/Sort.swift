extension VectorFunction {
    static let sort = ordered(descending: false)
}
