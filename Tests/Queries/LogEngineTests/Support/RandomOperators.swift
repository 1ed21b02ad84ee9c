import LogQL
import TestSupport

/// What may stand between a range aggregation and the aggregation around it.
enum RandomOperators {
    /// Wraps the query in up to three operators, of which some allow `push-grouping` and some do not.
    static func around(_ inner: MetricQuery, names: [String], _ random: inout SeededRandom) -> MetricQuery {
        var query = inner
        for _ in 0..<Int.random(in: 1...3, using: &random) {
            if random.oneIn(5) {
                let grouping = Grouping(without: random.oneIn(5), labels: Array(names.shuffled(using: &random).prefix(3)))
                let operation = [VectorAggregation.Operation.sum, .sum, .max, .count].randomElement(using: &random)!
                query = .vector(VectorAggregation(operation: operation, grouping: grouping, inner: query))
                continue
            }
            if random.oneIn(10) {
                query = .vector(VectorAggregation(operation: .sortDesc, grouping: nil, inner: query))
                continue
            }
            if random.oneIn(6) {
                query = .binary(BinaryOperation(op: .or, left: query, right: .constantVector(random.oneIn(3) ? 2 : 0)))
                continue
            }
            if random.oneIn(2) {
                let (destination, source) = (names.randomElement(using: &random)!, names.randomElement(using: &random)!)
                let regex = ["(.).*", "(.*)", "()", "[a-e1-3].*(.)"].randomElement(using: &random)!
                query = .labelReplace(LabelReplace(inner: query, destination: destination, replacement: "$1", source: source, regex: regex))
                continue
            }
            let operators: [BinaryOperation.Operator] = [
                .multiply, .multiply, .divide, .divide, .add, .subtract, .greater, .less, .notEqual,
            ]
            let op = operators.randomElement(using: &random)!
            // Powers of two do not round, so the order of the operations cannot decide a tie in `topk`.
            let number = MetricQuery.literal([2, 0.5, 64, -2, 0].randomElement(using: &random)!)
            let isNumberFirst = op != .divide && random.oneIn(3)
            query = .binary(BinaryOperation(op: op, left: isNumberFirst ? number : query, right: isNumberFirst ? query : number))
        }
        return query
    }
}
