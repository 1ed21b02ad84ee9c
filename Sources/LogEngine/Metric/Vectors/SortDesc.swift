extension VectorFunction {
    static let sortDesc = ordered(descending: true)
}
