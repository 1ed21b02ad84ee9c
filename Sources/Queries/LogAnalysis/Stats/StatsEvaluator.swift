import LogEngine
import LogModel
import LogQL
import PlainSearch

/// Runs a ``StatsRequest`` as range aggregations of the engine.
struct StatsEvaluator {
    private static let defaultRows = 100
    private static let defaultSeries = 10

    let request: StatsRequest
    let context: QueryContext

    func run() async throws(QueryError) -> StatsResult {
        let limit = try rowLimit()
        var hidden = try fieldsBehindLabels()
        var request = request
        // Arrays are found below, where they cannot multiply the lines.
        request.query.stages.removeAll(where: \.isElements)
        let held = context.budget.memory.bytes
        var scans = try await JoinedScans(request, ending: revealing(hidden), context)
        let missed = try fieldsBehindGroups(of: scans).filter { !hidden.contains($0) }
        let arrays = scans.arrays
        let lineCount = scans.lineCount
        if !missed.isEmpty || !arrays.isEmpty {
            request.clause = request.clause.readingElements(of: arrays)
            hidden += missed
            scans.removeAll()
            context.budget.memory.settle(at: held)
            scans = try await JoinedScans(request, ending: revealing(hidden), context)
        }
        for name in hidden where scans.lineCount > 0 {
            context.warn(
                "`\(name)` is the field that the search has matched, not the label or metadata of that name"
            )
        }
        scans.warnOfMissingValues()
        try await UnmetConditions(request: request, context: context).explain(scans.unmetConditions)
        try await warnOfAssumedUnits()
        try await checkComparisons(isEmpty: lineCount == 0)
        if request.hasUnknownZone {
            let zone = GoQuote.quoted(request.clause.timeZone)
            context.warn("steps are in UTC, because tzdata on the server lacks the zone \(zone)")
        }
        var result = try StatsRows(scans, request, context).result(limit: limit)
        result.lineCount = lineCount
        result.arrays = arrays
        return result
    }

    private func rowLimit() throws(QueryError) -> Int {
        let maximum = context.limits.series > 0 ? context.limits.series : .max
        let hasSeries = request.step != nil && request.clause.buckets == nil
        guard let limit = request.clause.limit else {
            return min(maximum, hasSeries ? Self.defaultSeries : Self.defaultRows)
        }
        guard limit <= maximum else {
            throw QueryError(
                .limit,
                "the limit of \(limit) rows exceeds the maximum of \(maximum): lower it, or raise limits.max_query_series"
            )
        }
        return limit
    }

    private func checkComparisons(isEmpty: Bool) async throws(QueryError) {
        var conditions: [[Stage]] = [[]]
        for condition in request.clause.aggregates.map(\.condition)
        where !conditions.contains(condition) {
            conditions.append(condition)
        }
        for condition in conditions {
            var log = request.query
            log.stages += condition
            try await context.checkComparisons(of: log, in: request.time, isEmpty: isEmpty)
        }
    }

    /// `@duration` has the unit of Lambda's `duration_ms`, which a field `duration` may not have.
    private func warnOfAssumedUnits() async throws(QueryError) {
        for name in FieldName.withAssumedUnits {
            guard let stage = name.stages.last, request.query.stages.contains(stage) else {
                continue
            }
            var scan = StatsScan(groups: [], buckets: nil)
            scan.fields = [StatsScan.Field(name.fallbacks[0], .sums)]
            let groups = try await StatsGroups(
                scan, of: request.query, in: request.time, steps: nil, exactSamplesMax: 0, context)
            guard groups.count > 0, case let tally = groups.tally(of: 0), tally.unit == .number,
                tally.count(of: .number) > 0
            else { continue }
            context.warn(
                "`\(name.key)` reads the field `\(name.fallbacks[0])` as `\(name.label)`: "
                    + "write `\(name.fallbacks[0])` if its numbers have another unit")
        }
    }

    private func revealing(_ names: [String]) -> [Stage] {
        request.clause.revealing(names, in: request.query)
    }

    /// The names of stream labels that the search cannot mean. This needs no matching line, so it
    /// also holds for an alert on what has not happened yet.
    private func fieldsBehindLabels() throws(QueryError) -> [String] {
        var names: [String] = []
        for name in request.clause.fields {
            let searched = try SearchedName(name, in: request.query)
            let isExtracted = request.clause.extractedFields.contains(name)
            guard searched.isTested || isExtracted else { continue }
            let values = try context.streamValues(of: name, in: request.query, request.time)
            let meansLabel =
                !isExtracted
                && (0..<values.count).contains { values.withBytes($0, searched.isSought) }
            if values.count > 0 && !meansLabel { names.append(name) }
        }
        return names
    }

    /// The group fields with a value that the search excludes.
    private func fieldsBehindGroups(of scans: JoinedScans) throws(QueryError) -> [String] {
        var names: [String] = []
        for (index, group) in request.clause.groups.enumerated()
        where group.field != request.clause.buckets?.field {
            let searched = try SearchedName(group.field, in: request.query)
            guard searched.isTested else { continue }
            let isContradicted = (0..<scans.groupCount).contains { number in
                let value = scans.label(index, of: number)
                return !value.isEmpty && value.withUnsafeBytes(searched.excludes)
                    && scans.hasLines(number)
            }
            if isContradicted { names.append(group.field) }
        }
        return names
    }
}
