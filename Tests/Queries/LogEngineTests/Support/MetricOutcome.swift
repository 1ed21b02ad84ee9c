import LogModel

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

extension MetricOutcome {
    init(_ result: QueryResult) {
        switch result {
        case .matrix(let series):
            self.init(texts: series.map { "\($0.labels)" + $0.times.map { " \($0)" }.joined() }, values: series.flatMap(\.values))
        case .streams(let streams):
            self.init(texts: streams.flatMap { stream in stream.entries.map { "\(stream.labels) \($0.time) \($0.line)" } })
        case .vector(let samples): self.init(texts: samples.map { "\($0.labels)" }, values: samples.map(\.value))
        case .scalar(_, let value): self.init(texts: [], values: [value])
        }
    }
}
