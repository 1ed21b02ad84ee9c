import LogEngine
import LogModel
import LogQL
import PlainSearch

/// The results of all scans of a `stats` query, with one numbering of their groups.
struct JoinedScans {
    /// An aggregate, and the scan and field that have it.
    struct Source {
        let aggregate: StatsAggregate
        let scan: Int
        let field: Int
        let unit: StatsUnit
    }

    private static let exactSamplesMax = 2 << 20
    /// For a group in the numbering of one scan, and its place in the first.
    private static let joinBytes = 64

    private let query: LogQuery
    private let clause: StatsClause
    private let context: QueryContext
    private let list: ScanList
    private let labelNames: [[UInt8]]
    /// The first one numbers the groups.
    private var results: [StatsGroups] = []
    /// For each further scan, its own number of each group; negative if it lacks the group.
    private var ownNumbers: [[Int]] = []
    /// By scan and field.
    private var totals: [[ValueTally]] = []
    private var bucketTally = ValueTally()
    private(set) var units: [String: StatsUnit] = [:]

    /// - Parameter last: the stages after the condition of each scan.
    init(
        _ request: StatsRequest, ending last: [Stage], _ context: QueryContext
    ) async throws(QueryError) {
        self.context = context
        query = request.query
        clause = request.clause
        list = ScanList(clause)
        labelNames = clause.groups.map { Array($0.field.utf8) }
        for item in list.items {
            var log = request.query
            log.stages += item.condition + last + clause.elementStages
            let steps = request.steps(earlierBy: item.offset)
            let groups = try await StatsGroups(
                item.scan, of: log, in: request.time(earlierBy: item.offset), steps: steps,
                exactSamplesMax: exactSamplesPerField, context)
            results.append(groups)
            let byField = (0..<max(1, item.scan.fields.count)).map { field in
                (0..<groups.count).reduce(into: ValueTally()) {
                    $0.merge(groups.tally(of: $1, field: field))
                }
            }
            totals.append(byField)
        }
        findUnits()
        try join()
    }

    private var exactSamplesPerField: Int {
        let memory = context.budget.memoryLimit
        let fitting = memory > 0 ? memory / (4 * QuantileSamples.sampleBytes) : .max
        let sampledFields = list.items.flatMap(\.scan.fields).count {
            $0.detail == .samples || $0.detail == .percentiles
        }
        return min(Self.exactSamplesMax, fitting) / max(1, sampledFields)
    }

    private mutating func findUnits() {
        var tallies: [String: ValueTally] = [:]
        for (item, byField) in zip(list.items, totals) {
            for (field, total) in zip(item.scan.fields, byField)
            where field.detail != .distinctValues {
                tallies[field.name, default: ValueTally()].merge(total)
            }
        }
        units = tallies.mapValues(\.unit)
        guard let buckets = clause.buckets else { return }
        for (item, groups) in zip(list.items, results)
        where item.condition.isEmpty && bucketTally.values == 0 {
            bucketTally = groups.tally(of: buckets)
        }
        let unit = bucketUnit
        for scan in results.indices { results[scan].normalize(buckets, to: unit) }
    }

    private var bucketUnit: StatsUnit {
        clause.buckets?.unit == .seconds ? .seconds : bucketTally.unit
    }

    private mutating func join() throws(QueryError) {
        // No lines are a count of zero.
        if clause.groups.isEmpty { results[0].addTotal() }
        for other in Array(results.dropFirst()) {
            try context.check()
            let joined = results[0].join(other)
            try context.reserve(Self.joinBytes * groupCount)
            var own = [Int](repeating: -1, count: groupCount)
            for (number, group) in joined.enumerated() { own[group] = number }
            ownNumbers.append(own)
        }
    }

    mutating func removeAll() { results = [] }

    // MARK: Reading

    var groupCount: Int { results[0].count }
    var lineCount: Int { totals[0][0].lines }

    /// The value of the group field with this index.
    func label(_ index: Int, of group: Int) -> ArraySlice<UInt8> {
        results[0].label(labelNames[index], of: group)
    }

    func hasLines(_ group: Int) -> Bool {
        results.indices.contains { scan in
            number(of: group, in: scan).map { results[scan].tally(of: $0).lines > 0 } == true
        }
    }

    /// The fields whose values it has missed, because they are in arrays.
    var arrays: [String] { clause.fields.filter(results[0].hasArray) }

    func source(of aggregate: StatsAggregate) -> Source {
        let unit = StatsExpression.aggregate(aggregate).unit(given: units)
        let (scan, field) = list.place(of: aggregate)
        return Source(aggregate: aggregate, scan: scan, field: field, unit: unit)
    }

    func hasNumbers(_ source: Source, in group: Int) -> Bool {
        guard let own = number(of: group, in: source.scan) else { return false }
        return results[source.scan].tally(of: own, field: source.field).count(of: source.unit) > 0
    }

    func value(of source: Source, in group: Int) -> Double? {
        guard let own = number(of: group, in: source.scan) else { return nil }
        return results[source.scan].value(
            of: source.aggregate, field: source.field, unit: source.unit, in: own, context)
    }

    func steps(of source: Source, in group: Int, on calendar: CalendarSteps) -> [Int: Double?] {
        guard let own = number(of: group, in: source.scan) else { return [:] }
        return results[source.scan].steps(
            of: source.aggregate, field: source.field, unit: source.unit, in: own,
            step: calendar.step(ofPane:), context)
    }

    private func number(of group: Int, in scan: Int) -> Int? {
        if scan == 0 { return group }
        guard group < ownNumbers[scan - 1].count, ownNumbers[scan - 1][group] >= 0 else {
            return nil
        }
        return ownNumbers[scan - 1][group]
    }

    // MARK: Warnings

    /// The stages of the conditions that have removed all lines.
    var unmetConditions: [Stage] {
        guard lineCount > 0 else { return [] }
        let unmet = zip(list.items, totals).filter { $0.offset == 0 && $1[0].lines == 0 }
        return unmet.flatMap(\.0.condition)
    }

    func warnOfMissingValues() {
        guard lineCount > 0 else { return }
        for (index, group) in clause.groups.enumerated() {
            let isPresent = (0..<groupCount).contains {
                !label(index, of: $0).isEmpty && hasLines($0)
            }
            if !isPresent { context.warn(query.warning(ofMissing: group.field)) }
        }
        if let buckets = clause.buckets {
            let remedy = buckets.width > 0 ? ", like the width of the buckets" : ""
            warnOfIgnored(bucketTally, of: buckets.field, unit: bucketUnit, remedy: remedy)
        }
        for source in clause.aggregates.map(source) {
            let aggregate = source.aggregate
            let total = totals[source.scan][source.field]
            if total.lines == 0 && aggregate.condition.isEmpty {
                context.warn("no line matched \(DurationText.prometheus(aggregate.offset)) earlier")
            }
            guard let field = aggregate.field, total.lines > 0 else { continue }
            if total.values == 0 && aggregate.offset == 0 {
                context.warn(query.warning(ofMissing: field))
            }
            if aggregate.function.readsNumbers {
                warnOfIgnored(total, of: field, unit: source.unit)
            }
        }
    }

    private func warnOfIgnored(
        _ tally: ValueTally, of field: String, unit: StatsUnit, remedy: String = ""
    ) {
        let ignored = tally.values &- tally.count(of: unit)
        guard ignored > 0 else { return }
        context.warn(
            "ignored \(ignored) of \(tally.values) values of `\(field)`: expected \(unit.noun)\(remedy)"
        )
    }
}
