import LogModel
import LogQL
import PlainSearch

/// The LogQL of a search rule. It depends on no stored line.
struct CompiledCondition {
    private static let bytesMax = 64 << 10

    private(set) var condition: AlertCondition
    /// Nil if the search is a metric query.
    private(set) var table: (clause: StatsClause, logQL: String)?
    private(set) var unit = ValueUnit.number
    private(set) var warnings: [String] = []
    private var value = ""
    /// The threshold in ``unit``.
    private var limit = 0.0
    /// What must also hold for a group.
    private var guards: [String] = []

    var isMetric: Bool { table == nil }

    var expression: String {
        guard let threshold = condition.threshold else { return guardedValue }
        let comparison = "\(value) \(threshold.isAbove ? ">" : "<") \(GoNumber.plain(limit))"
        return ([comparison] + guards).joined(separator: " and ")
    }

    /// The values that the threshold is compared with.
    var guardedValue: String { ([value] + guards).joined(separator: " and ") }

    init(_ written: AlertCondition, hasServiceNames: Bool) throws(RuleMistake) {
        guard written.keys.allSatisfy({ $0.value.utf8.count <= Self.bytesMax }) else {
            throw RuleMistake("a key of the rule exceeds the maximum of \(Self.bytesMax) bytes")
        }
        condition = written
        condition.search = written.search.trimmingSpaces()
        do throws(SyntaxError) {
            let isLogQL =
                StatsSearch(condition.search) == nil && !PlainSearch.isPlain(condition.search)
            if isLogQL, case .metric(let metric) = try Query(parsing: condition.searchInWindow) {
                try compile(metric)
            } else {
                try compileTable(hasServiceNames: hasServiceNames)
            }
        } catch { throw RuleMistake(error.message) }
    }

    private mutating func compile(_ metric: MetricQuery) throws(SyntaxError) {
        let hasMeasure = !["", "count()"].contains(condition.measure)
        if hasMeasure || !condition.by.isEmpty || !condition.filter.isEmpty
            || condition.minimumCount > 0
        {
            throw SyntaxError(.query, "a metric query takes no measure, by, filter or min_count")
        }
        condition.measure = ""
        if metric.compares && condition.threshold?.isAutomatic == true { condition.threshold = nil }
        unit = metric.unit
        value = condition.searchInWindow
        // A line feed ends a comment.
        if condition.threshold != nil { value = "(\(value)\(value.contains("#") ? "\n" : ""))" }
        try readThreshold(of: nil)
    }

    private mutating func compileTable(hasServiceNames: Bool) throws(SyntaxError) {
        try condition.normalize(hasServiceNames: hasServiceNames)
        let (logQL, clause, notes) = try condition.table.translated(
            hasServiceNames: hasServiceNames)
        guard case .log(let lines) = try Query(parsing: logQL) else {
            throw SyntaxError(.query, "invalid search: expected a log query before `| stats`")
        }
        guard clause.measures.count == 1, clause.limit == nil else {
            throw SyntaxError(.query, "invalid measure: expected only one, such as p95(took)")
        }
        guard !clause.isOverTime, clause.groups.count == condition.by.count,
            var writer = StatsLogQL(clause, of: lines)
        else {
            throw SyntaxError(
                .query, "invalid groups: expected fields in 'by', without time() or bucket()")
        }
        table = (clause, logQL)
        warnings = notes
        let measure = clause.measures[0].expression
        unit = ValueUnit(of: measure, alias: clause.measures[0].alias)
        try readThreshold(of: measure)

        writer.window = DurationText.prometheus(condition.window)
        guards = [minimum(of: measure), clause.filter].compactMap { $0.map(writer.text(of:)) }
        writer.unit = unit
        let ignoresZero = condition.threshold?.isAbove == true && limit >= 0
        value = ignoresZero ? writer.withoutZeros(measure) : writer.text(of: measure)
        let isSum = measure.isAdditive && measure.aggregates.contains { $0.function == .sum }
        if isSum && clause.groups.isEmpty && condition.threshold?.isAbove == false {
            value = "(\(value) or vector(0))"
        }
    }

    /// Tests the denominator, or else the values of the measured field, or else all lines.
    private func minimum(of measure: StatsExpression) -> StatsExpression? {
        guard condition.minimumCount > 0 else { return nil }
        var count = measure.aggregates.first(where: \.function.readsNumbers) ?? .init(.count)
        count.function = .count
        let least = StatsExpression.number(Double(condition.minimumCount), .number)
        return .binary(.greaterOrEqual, measure.denominator ?? .aggregate(count), least)
    }

    private mutating func readThreshold(of measure: StatsExpression?) throws(SyntaxError) {
        guard let threshold = condition.threshold, !threshold.isAutomatic else { return }
        let invalid = "invalid threshold \(GoQuote.quoted(threshold.text)): expected "
        guard let (number, given) = ValueUnit.quantity(threshold.text) else {
            throw SyntaxError(.query, invalid + "a value such as 10, 2%, 1.5s or 1MiB")
        }
        limit = number
        if unit == .number && measure?.mayHave(given) != false { unit = given }
        if let converted = unit.number(of: number, in: given) {
            limit = converted
        } else if given != .number && given != unit {
            throw SyntaxError(
                .query, invalid + "the unit of the measure, as in \(unit.literal(0.5))")
        }
        let isShare = unit == .ratio && measure?.aggregates.allSatisfy { $0.offset == 0 } == true
        if isShare && given == .number && number >= 1 {
            warnings.append(
                "the threshold \(threshold.text) means \(unit.text(number)): add % for a percentage"
            )
        }
    }
}

extension StatsExpression {
    /// Whether its values can be of a unit that neither its form nor its names show.
    fileprivate func mayHave(_ unit: ValueUnit) -> Bool {
        guard unit == .ratio else { return aggregates.contains(where: \.function.readsNumbers) }
        var operators: Set<BinaryOperation.Operator> = []
        for case .binary(let operation, _, _) in parts { operators.insert(operation) }
        // With a factor, it may be a percentage already.
        return operators.contains(.divide) && !operators.contains(.multiply)
    }
}
