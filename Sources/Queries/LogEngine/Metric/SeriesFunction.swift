import LogModel
import LogQL

/// A function that treats each series on its own.
enum SeriesFunction: Sendable {
    case labelReplace(LabelReplace)
    case labelJoin(LabelJoin)
    case ofValues(FunctionCall)

    var name: String {
        switch self {
        case .labelReplace: "label_replace"
        case .labelJoin: "label_join"
        case .ofValues(let call): call.function.rawValue
        }
    }

    /// The labels that it makes another of; nil if it changes values instead.
    var sourceLabels: [String]? {
        switch self {
        case .labelReplace(let replace): [replace.source]
        case .labelJoin(let join): join.sources
        case .ofValues: nil
        }
    }

    /// The label that it sets.
    var destination: String? {
        switch self {
        case .labelReplace(let replace): replace.destination
        case .labelJoin(let join): join.destination
        case .ofValues: nil
        }
    }

    /// The caller reserves the memory of the result.
    func run(_ series: [StepSeries], _ context: QueryContext) throws(QueryError) -> [StepSeries] {
        switch self {
        case .labelReplace(let replace): return try LabelReplacement.run(replace, series, context)
        case .labelJoin(let join): return try Self.joined(series, by: join, context)
        case .ofValues(let call):
            return series.map { one in StepSeries(labels: one.labels, points: one.points) { one[$0].map(call.value) } }
        }
    }

    private static func joined(_ series: [StepSeries], by join: LabelJoin, _ context: QueryContext) throws(QueryError) -> [StepSeries] {
        var results = series
        var reserved = 0
        defer { context.release(reserved) }
        for index in results.indices {
            try context.check()
            let labels = results[index].labels
            let length = join.sources.reduce(0) { sum, name in
                sum + join.separator.utf8.count + (labels.withValue(of: name) { $0.count } ?? 0)
            }
            // The parts, their concatenation, and its copy in the labels.
            let bytes = labels.memoryBytes + 3 * length
            try context.reserve(bytes)
            reserved += bytes
            let text = join.sources.map { labels[$0] ?? "" }.joined(separator: join.separator)
            results[index].labels[join.destination] = text.isEmpty ? nil : text
        }
        return results
    }
}

extension FunctionCall {
    /// As in Prometheus: `round` resolves ties upwards, and NaN stays NaN.
    fileprivate func value(of number: Double) -> Double {
        let parameter = parameter ?? 1
        switch function {
        case .abs: return number.magnitude
        case .ceil: return number.rounded(.up)
        case .floor: return number.rounded(.down)
        case .round:
            // Dividing by the inverse gives 0.3 where multiplying by 0.1 gives 0.30000000000000004.
            let inverse = 1 / parameter
            return (number * inverse + 0.5).rounded(.down) / inverse
        case .clampMin: return number.isNaN || parameter.isNaN ? .nan : max(number, parameter)
        case .clampMax: return number.isNaN || parameter.isNaN ? .nan : min(number, parameter)
        }
    }
}
