/// What a metric query came to, for holding against another way to it.
struct MetricOutcome: Equatable {
    /// Labels and times of each series, or the beginning of the error: which of several failing rows is named is chance.
    var texts: [String]
    var values: [Double] = []

    /// Sums of fractions end differently by the order of summing, and some lie just where rounding would part them.
    static func == (a: Self, b: Self) -> Bool {
        a.texts == b.texts
            && a.values.elementsEqual(b.values) { a, b in
                a == b || a.isNaN && b.isNaN || abs(a - b) < max(1e-9, min(abs(a), abs(b)) * 1e-13)
            }
    }
}
