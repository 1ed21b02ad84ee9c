extension VectorFunction {
    static let topk = best(greatest: true)
}
