import LogModel
import LogQL

/// Reads measures and filters: `count(status>=500) / count()`, `slow > 1s and count() >= 10`.
extension StatsParser {
    private typealias Operator = BinaryOperation.Operator

    static let offsetMax = 3660 * UTCDay.nanoseconds
    private static let partsMax = 64
    private static let depthMax = 8
    private static let tooComplex = SyntaxError(
        .query, "an expression of `stats` is too large: use fewer operators")
    private static let measureNames =
        "count(), count(CONDITION), or sum, avg, min, max, median, p95 or count_distinct of a field; `as NAME` names a column"
    private static let functions: [String: StatsAggregate.Function] = [
        "count": .count, "sum": .sum, "avg": .mean, "mean": .mean, "min": .minimum, "max": .maximum,
        "median": .quantile(0.5), "count_distinct": .distinctCount, "count_uniq": .distinctCount,
        "dc": .distinctCount, "countdistinct": .distinctCount,
    ]
    /// These take the rank after the field: `pct(took, 95)`.
    private static let percentiles = ["pct", "percentile"]
    /// From the loosest to the tightest. The longer signs come first, since the first that fits is
    /// taken.
    private static let levels: [[Operator]] = [
        [.or], [.and], [.equal, .notEqual, .greaterOrEqual, .lessOrEqual, .greater, .less],
        [.add, .subtract], [.multiply, .divide],
    ]

    mutating func measure() throws(SyntaxError) -> (StatsClause.Measure, TypedExpression) {
        let start = scanner
        marks = []
        let expression = try expression()
        if expression.aggregates.isEmpty { throw start.expected(Self.measureNames) }
        if expression.isCondition {
            throw start.expected(
                "a measure; compare it after the groups, as in `| filter count() > 10`")
        }
        var typed = TypedExpression(body: scanner.slice(since: start), marks: marks)
        var name = String(typed.body)
        // One function of a field has one spelling.
        if case .aggregate(let only) = expression, only.condition.isEmpty && only.offset == 0 {
            name = lastCall
        }
        if scanner.take("as") {
            name = try scanner.name("the name of the column")
            typed.alias = name
        }
        return (StatsClause.Measure(name: name, expression), typed)
    }

    mutating func filter() throws(SyntaxError) -> StatsExpression {
        let start = scanner
        marks = []
        let condition = try expression()
        typed.filters.append(TypedExpression(body: scanner.slice(since: start), marks: marks))
        guard condition.isCondition else {
            throw scanner.expected("a comparison, as in `| filter count() > 10`")
        }
        guard let earlier = result.filter else { return condition }
        return try joined(earlier, .and, condition)
    }

    private mutating func expression(
        level: Int = 0, depth: Int = 0
    ) throws(SyntaxError) -> StatsExpression {
        guard level < Self.levels.count else { return try operand(depth: depth) }
        var left = try expression(level: level + 1, depth: depth)
        while let operation = Self.levels[level].first(where: { take($0) }) {
            left = try joined(left, operation, try expression(level: level + 1, depth: depth))
        }
        return left
    }

    private mutating func take(_ operation: Operator) -> Bool {
        if scanner.take(operation.rawValue) { return true }
        // LogsQL writes `errors:>5`.
        if scanner.take(":" + operation.rawValue) { return true }
        return operation == .equal && scanner.take("=")
    }

    private func joined(
        _ left: StatsExpression, _ operation: Operator, _ right: StatsExpression
    ) throws(SyntaxError) -> StatsExpression {
        let whole = StatsExpression.binary(operation, left, right)
        guard whole.parts.count <= Self.partsMax else { throw Self.tooComplex }
        let hasRightOperands =
            left.isCondition == operation.isSetOperation
            && right.isCondition == operation.isSetOperation
        let comparesNothing = whole.isCondition && whole.aggregates.isEmpty
        guard hasRightOperands && !comparesNothing else {
            let operands = operation.isSetOperation ? "comparisons" : "measures"
            throw SyntaxError(
                .query, "invalid `stats`: expected \(operands) around `\(operation.rawValue)`")
        }
        return whole
    }

    private mutating func operand(depth: Int) throws(SyntaxError) -> StatsExpression {
        if scanner.take("(") {
            guard depth < Self.depthMax else { throw Self.tooComplex }
            let inner = try expression(depth: depth + 1)
            try scanner.require(")")
            return inner
        }
        let isNegative = scanner.take("-")
        if let (value, unit) = scanner.quantity() {
            return .number(isNegative ? -value : value, unit)
        }
        if isNegative { throw scanner.expected("a number") }
        guard !scanner.isAtCall,
            let index = result.measures.firstIndex(where: { $0.name == scanner.word })
        else {
            return try aggregate()
        }
        marks.append(.name(scanner.word, measure: index))
        scanner.skip(scanner.word)
        return result.measures[index].expression
    }

    private mutating func aggregate() throws(SyntaxError) -> StatsExpression {
        let start = scanner
        let word = scanner.word.lowercased()
        let takesRank = Self.percentiles.contains(word)
        guard let function = Self.function(named: takesRank ? "median" : word) else {
            throw scanner.expected(
                hasColumns
                    ? "a measure or its name; filters on fields go before `| stats`"
                    : Self.measureNames)
        }
        scanner.skip(word)
        var aggregate = StatsAggregate(function)
        var key = ""
        var rank = ""
        var factors: [(Operator, Double)] = []
        if function != .count {
            try scanner.require("(")
            key = try scanner.name("a field, as in \(word)(took)")
            if function.readsNumbers { factors = try self.factors() }
            if takesRank {
                guard scanner.take(","), let quantile = Self.function(named: "p\(scanner.word)")
                else { throw scanner.expected("a rank from 0 to 100, as in pct(took, 95)") }
                aggregate.function = quantile
                rank = ", " + (try scanner.name("a rank"))
            }
            guard scanner.take(")") else {
                throw scanner.expected("`)`; conditions are written as in count(status>=500)")
            }
        } else if scanner.take("(") {
            let argument = try enclosed()
            if StatsScanner(argument[...]).word == argument {
                key = argument
            } else if argument != "*" {
                aggregate.condition = try stages(of: argument, after: [])
            }
        }
        let isInEveryLine = key == InsightsName.line || InsightsName.times.contains(key)
        aggregate.field = key.isEmpty || function == .count && isInEveryLine ? nil : try field(key)
        lastCall = "\(word)(\(key)\(rank))"
        if scanner.take("if") {
            try scanner.require("(")
            marks.append(.condition(start: scanner.rest.startIndex))
            aggregate.condition += try stages(of: try enclosed(), after: aggregate.condition)
        } else {
            marks.append(.call(end: scanner.slice(since: start).endIndex))
        }
        if scanner.take("offset") { aggregate.offset = try offset() }
        var scaled = StatsExpression.aggregate(aggregate)
        for (operation, factor) in factors {
            scaled = try joined(scaled, operation, .number(factor, .number))
        }
        return scaled
    }

    /// Reads those of `max(size / 1024)`. Being positive, they can apply to the function's result.
    private mutating func factors() throws(SyntaxError) -> [(Operator, Double)] {
        var factors: [(Operator, Double)] = []
        while let operation = [Operator.multiply, .divide].first(where: { take($0) }) {
            guard let (factor, unit) = scanner.quantity(), unit == .number, factor > 0 else {
                throw scanner.expected("a number above 0; combine fields as in sum(a) / sum(b)")
            }
            factors.append((operation, factor))
        }
        return factors
    }

    mutating func offset() throws(SyntaxError) -> Int64 {
        try scanner.duration(
            "a duration of at most ten years, such as 1d or 1w", atMost: Self.offsetMax)
    }

    private mutating func enclosed() throws(SyntaxError) -> String {
        let text = scanner.text(upTo: ")")
        try scanner.require(")")
        return text
    }

    private mutating func stages(
        of condition: String, after earlier: [Stage]
    ) throws(SyntaxError) -> [Stage] {
        let search = try PlainSearch(parsing: condition, hasServiceNames: hasServiceNames)
        let (stages, fields) = try search.filters(
            followsOutcomes: followsOutcomes || earlier.contains(.outcomes))
        testedFields += fields
        warnings += search.warnings
        return stages
    }

    private static func function(named name: String) -> StatsAggregate.Function? {
        if let function = functions[name] { return function }
        let digits = name.wholeMatch(of: /p(100|[0-9]{1,2}(?:\.[0-9]{1,6})?)/)?.1
        return digits.flatMap { Double("\($0)e-2") }.map { .quantile($0) }
    }
}
