extension VectorFunction {
    /// Exact here; Loki estimates, and does so for instant queries only.
    static let approxTopk = best(greatest: true, isInstantOnly: true)
}
