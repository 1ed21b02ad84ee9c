import LogEngine
import LogModel
import LogQL
import PlainSearch

/// Filters, sorts and limits the groups of a `stats` query, and computes their measures.
///
/// As a struct, it would be copied for each group.
final class StatsRows {
    private struct Rank: BitwiseCopyable {
        let number: Double?
        let isMissing: Bool
        let group: Int
    }

    /// For a value of the result, until it has been written as JSON.
    private static let valueBytes = 160

    private let scans: JoinedScans
    private let request: StatsRequest
    private let context: QueryContext
    private let clause: StatsClause
    private let measures: [Formula]
    private let filter: Formula?
    /// For the aggregates of the formulas. The first counts all lines.
    private let sources: [JoinedScans.Source]
    private let hasCounts: Bool
    /// The index of the group field that has buckets.
    private let bucketed: Int?

    init(_ scans: JoinedScans, _ request: StatsRequest, _ context: QueryContext) {
        self.scans = scans
        self.request = request
        self.context = context
        clause = request.clause
        var aggregates = [StatsAggregate(.count)]
        measures = clause.measures.map {
            Formula($0.expression.inNamedUnits(given: scans.units), known: &aggregates)
        }
        filter = clause.filter.map {
            Formula($0.inNamedUnits(given: scans.units), known: &aggregates)
        }
        sources = aggregates.map(scans.source)
        hasCounts = clause.measures.flatMap(\.expression.aggregates).contains {
            !$0.function.readsNumbers
        }
        bucketed = clause.groups.firstIndex { $0.field == request.clause.buckets?.field }
    }

    func result(limit: Int) throws(QueryError) -> StatsResult {
        if scans.lineCount > 0 { warnOfMixedUnits() }
        let (first, count) = try firstGroups(limit)
        let rows = try first.map { (rank) throws(QueryError) in try row(of: rank) }
        var units = scans.units
        let stages = request.query.stages + clause.aggregates.flatMap(\.condition)
        if stages.contains(.outcomes) { units[OutcomeLabel.seconds] = .seconds }
        return StatsResult(
            units: clause.measures.map {
                $0.expression.inNamedUnits(given: units).unit(given: units)
            },
            rows: rows, groupCount: count, lineCount: scans.lineCount, limit: limit,
            step: request.step)
    }

    private func warnOfMixedUnits() {
        let parts = clause.expressions.flatMap { $0.inNamedUnits(given: scans.units).parts }
        for case .binary(let operation, let left, let right) in parts {
            if operation.isSetOperation || operation == .multiply || operation == .divide {
                continue
            }
            let (first, second) = (left.unit(given: scans.units), right.unit(given: scans.units))
            if first == second || Self.fits(right, first) || Self.fits(left, second) { continue }
            context.warn(
                "`\(operation.rawValue)` joins \(first.noun) and \(second.noun): give both the same unit"
            )
        }
    }

    /// Whether it is a number that is clear without being in the unit.
    private static func fits(_ expression: StatsExpression, _ unit: StatsUnit) -> Bool {
        guard case .number(let number, let own) = expression else { return false }
        if unit == .number { return own == .bytes }
        if number == 0 { return true }
        guard own == .number else { return false }
        let isShare = unit == .ratio && number.magnitude <= 1
        return unit == .bytes || isShare
    }

    // MARK: Rows

    private func row(of rank: Rank) throws(QueryError) -> StatsResult.Row {
        let group = rank.group
        var labels = clause.groups.indices.map {
            String(decoding: scans.label($0, of: group), as: UTF8.self)
        }
        try context.reserve(labels.reduce(0) { $0 + Self.valueBytes + 4 * $1.utf8.count })
        let bucket = bucket(of: group)
        if let bucketed, let bucket { labels[bucketed] = bucket.from }
        let totals = sources.indices.map {
            $0 == sortedSource ? rank.number : scans.value(of: sources[$0], in: group)
        }
        var row = StatsResult.Row(group: labels, bucket: bucket, values: try values { totals[$0] })
        guard let calendar = request.calendar else { return row }
        let steps = sources.map { scans.steps(of: $0, in: group, on: calendar) }
        for step in Set(steps.flatMap(\.keys)).sorted() {
            row.points.append((calendar.starts[step], try values { steps[$0][step] ?? nil }))
        }
        return row
    }

    /// The aggregate whose value a rank has already. A percentile takes a pass over its samples.
    private var sortedSource: Int? {
        guard case .measure(let sorted) = clause.sortColumn else { return nil }
        guard case .aggregate(let source, _) = measures[sorted] else { return nil }
        return source
    }

    private func values(given aggregate: (Int) -> Double?) throws(QueryError) -> [Double?] {
        try context.check()
        try context.reserve(Self.valueBytes * (1 + measures.count))
        return measures.map { $0.value(given: aggregate) }
    }

    private func bucket(of group: Int) -> (from: String, to: String)? {
        guard let bucketed, case let lower = quantity(bucketed, of: group) else { return nil }
        func text(_ number: Double) -> String {
            guard let whole = Int64(exactly: number) else {
                return "\(number)".replacing("e+", with: "e")
            }
            if lower.kind == .duration { return DurationText.go(whole) }
            return lower.kind == .size && whole >= 0
                ? ByteSizeText.literal(UInt64(whole)) : "\(whole)"
        }
        return clause.buckets?.range(around: lower).map {
            (text($0.lowerBound), text($0.upperBound))
        }
    }

    /// The value of a group field, or the lower bound of its bucket.
    private func quantity(_ index: Int, of group: Int) -> MeasuredValue {
        scans.label(index, of: group).withUnsafeBytes {
            BucketLabel.lowerBound(in: $0) ?? MeasuredValue(reading: $0)
        }
    }

    // MARK: Order

    /// Returns the first groups in their order, and the number of all.
    private func firstGroups(_ limit: Int) throws(QueryError) -> (first: [Rank], count: Int) {
        var first: [Rank] = []
        var last: Rank?
        var count = 0
        func truncate() throws(QueryError) {
            first = try context.order(of: first, by: precedes).prefix(limit).map { first[$0] }
            last = first.last
        }
        for group in 0..<scans.groupCount {
            if group % 256 == 0 { try context.check() }
            guard isListed(group) else { continue }
            count += 1
            let rank = rank(of: group)
            if let last, !precedes(rank, last) { continue }
            first.append(rank)
            if first.count / 2 >= limit { try truncate() }
        }
        try truncate()
        return (first, count)
    }

    private func isListed(_ group: Int) -> Bool {
        let isTotal = clause.groups.isEmpty && request.step == nil
        guard isTotal || scans.hasLines(group) else { return false }
        guard hasCounts || sources.dropFirst().contains(where: { scans.hasNumbers($0, in: group) })
        else { return false }
        if let bucketed, [.absent, .text].contains(quantity(bucketed, of: group).kind) {
            return false
        }
        return filter.map { value(of: $0, in: group) == 1 } ?? true
    }

    private func value(of formula: Formula, in group: Int) -> Double? {
        formula.value { scans.value(of: sources[$0], in: group) }
    }

    private func rank(of group: Int) -> Rank {
        switch clause.sortColumn {
        case .measure(let measure):
            let number = value(of: measures[measure], in: group)
            return Rank(number: number, isMissing: number == nil, group: group)
        case .group(let index):
            let value = quantity(index, of: group)
            return Rank(number: value.amount, isMissing: value.kind == .absent, group: group)
        }
    }

    private func precedes(_ a: Rank, _ b: Rank) -> Bool {
        if a.isMissing != b.isMissing { return b.isMissing }
        if (a.number == nil) != (b.number == nil) { return b.number == nil }
        if let first = a.number, let second = b.number, first != second {
            return (first < second) != clause.isDescending
        }
        if case .group(let index) = clause.sortColumn, let isLess = isLess(index, a.group, b.group)
        {
            return isLess != clause.isDescending
        }
        for index in clause.groups.indices {
            if let isLess = isLess(index, a.group, b.group) { return isLess }
        }
        return false
    }

    /// Compares two groups in one field; nil if they are equal there.
    private func isLess(_ index: Int, _ a: Int, _ b: Int) -> Bool? {
        let (first, second) = (scans.label(index, of: a), scans.label(index, of: b))
        if first == second { return nil }
        if index == bucketed {
            return quantity(index, of: a).number < quantity(index, of: b).number
        }
        return first.lexicographicallyPrecedes(second)
    }
}
