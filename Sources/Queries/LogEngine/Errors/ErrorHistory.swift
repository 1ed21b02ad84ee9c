import LogModel
import LogQL
import LogScan

/// A group's occurrences from a time on.
struct ErrorsSince: Hashable {
    let key: ErrorKey
    let start: Timestamp
}

/// Looks back over all stored lines of a selector, a day at a time. The result cache keeps each day
/// until its lines change.
struct ErrorHistory {
    typealias Firsts = [ErrorsSince: Timestamp]

    private static let hour = 3600 * Timestamp.nanosecondsPerSecond

    let matchers: [Matcher]
    let context: QueryContext
    /// Gives it a cache entry of its own. A search drops the cached periods outside its time.
    var name = ""

    /// Returns the spans of those of the groups that have occurred.
    ///
    /// - Parameter needsOnlyLast: the search ends once each group is found, so only
    ///   ``ErrorSpan/last`` is right.
    func spans(
        of keys: Set<ErrorKey>, in time: TimeRange, needsOnlyLast: Bool = false
    ) async throws(QueryError) -> ErrorTable.Spans {
        var scanOfAll: ErrorScan?
        // Without variants and environments, far more periods fit into the cache.
        let areWhole = keys.allSatisfy { $0 == $0.whole }
        let kind = areWhole ? "errors" : "variants"
        return try await search(for: keys, in: time, kind: kind, stopsEarly: needsOnlyLast) {
            (period, only) async throws(QueryError) in
            if let only {
                let query = LogQuery(matchers: matchers + [Matcher(services: only.map(\.service))])
                return try await table(
                    of: try ErrorScan(query, context: context), in: period, needing: only,
                    areWhole: areWhole)
            }
            let scan =
                if let scanOfAll { scanOfAll } else {
                    try ErrorScan(LogQuery(matchers: matchers), context: context)
                }
            scanOfAll = scan
            return try await table(of: scan, in: period, needing: keys, areWhole: areWhole)
        }
    }

    private var cacheBytesMax: Int { context.parts?.valueBytesMax ?? 0 }

    /// Returns all groups of a period, or only the needed ones if all would crowd the cache.
    private func table(
        of scan: ErrorScan, in period: TimeRange, needing keys: Set<ErrorKey>, areWhole: Bool
    ) async throws(QueryError) -> ErrorTable {
        let groupsMax = max(keys.count, cacheBytesMax / 4 / ErrorTable.groupBytes)
        let needed = ErrorKeySet(keys)
        var table = ErrorTable()
        var reserved = 0
        defer { context.release(reserved) }
        try await scan.forEach(in: period) { (key, _, version, times) throws(QueryError) in
            let span = ErrorSpan(times, version: version)
            guard table.asked == nil else {
                needed.forEach(covering: key) { table.spans[$0, default: ErrorSpan()].merge(span) }
                return
            }
            table.spans[areWhole ? key.whole : key, default: ErrorSpan()].merge(span)
            try context.reserve(table.byteCount - reserved)
            reserved = table.byteCount
            if table.spans.count > groupsMax {
                table = ErrorTable(spans: table.spans(of: needed), asked: keys)
            }
        }
        return table
    }

    /// Returns the first of each of the occurrences that pass the plan's stages. The result cache
    /// keeps the period that it ends.
    func firstTimes(
        of wanted: Set<ErrorsSince>, passing plan: RangePlan, before end: Timestamp
    ) async throws(QueryError) -> Firsts {
        let stages = plan.aggregation.log.stages
        let cache = Cache(
            plan.isCacheable ? "first \(LogQuery(matchers: matchers, stages: stages))" : nil,
            context)
        var firsts = Firsts()
        let byKey = Dictionary(grouping: wanted, by: \.key)
        for (period, table) in cache.unchangedTables() where period.end <= end {
            for errors in table.spans.keys.flatMap({ byKey[$0] ?? [] })
            where period.contains(errors.start) {
                firsts[errors] = period.end - 1
            }
        }
        let missing = Dictionary(grouping: wanted.subtracting(firsts.keys), by: \.key)
        if let start = missing.values.joined().map(\.start).min() {
            let query = LogQuery(
                matchers: matchers + [Matcher(services: missing.keys.map(\.service))],
                stages: stages)
            let keys = ErrorKeySet(Set(missing.keys))
            try await ErrorScan(query, context: context).forEach(
                in: TimeRange(start: start, end: end)
            ) { key, _, _, times in
                var covering: [ErrorsSince] = []
                keys.forEach(covering: key) { covering += missing[$0] ?? [] }
                for errors in covering {
                    guard let next = times[times.partition { $0 < errors.start }...].first else {
                        continue
                    }
                    firsts[errors] = min(firsts[errors] ?? .max, next)
                }
            }
        }
        var tables: [TimeRange: ErrorTable] = [:]
        for (errors, time) in firsts {
            let period = TimeRange(first: errors.start, last: time)
            tables[period, default: ErrorTable()].spans[errors.key] = ErrorSpan()
        }
        cache.keep(tables)
        return firsts
    }

    /// Visits the periods from the newest to the oldest.
    ///
    /// - Parameter read: returns the table of a period, which may lack all groups but the given ones.
    private func search(
        for keys: Set<ErrorKey>, in time: TimeRange, kind: String, stopsEarly: Bool,
        read: (TimeRange, _ only: Set<ErrorKey>?) async throws(QueryError) -> ErrorTable
    ) async throws(QueryError) -> ErrorTable.Spans {
        if keys.isEmpty || time.isEmpty { return [:] }
        let history = context.snapshot.history
        let changing = [min(time.end, history?.now ?? .max)] + (history?.version.expiries ?? [])
        let pieces = periods(of: time, changing: changing)
        let edges = Set(pieces.map(\.start) + [time.end])
        let cache = Cache("\(kind)\(name) \(LogQuery(matchers: matchers))", context)
        let known = cache.unchangedTables().filter {
            edges.isSuperset(of: [$0.key.start, $0.key.end])
        }
        let covered = known.keys.sorted { $0.start < $1.start }
        let unread = pieces.filter { !covered.cover($0) }
        var keptCount = pieces.count - unread.count
        var tables = known
        defer { cache.keep(tables) }
        let wanted = ErrorKeySet(keys)
        var found = ErrorTable()
        for period in (covered + unread).sorted(by: { $0.start > $1.start }) {
            if stopsEarly && found.spans.count == keys.count { break }
            var table =
                if let cached = known[period] { cached } else { try await read(period, nil) }
            var isChanged = known[period] == nil
            if let asked = table.asked {
                let needed = stopsEarly ? keys.subtracting(found.spans.keys) : keys
                if !needed.isSubset(of: asked) {
                    let missing = needed.subtracting(asked)
                    table.merge(try await read(period, missing).spans(of: ErrorKeySet(missing)))
                    table.restrict(to: needed)
                    isChanged = true
                }
            }
            try context.check()
            context.resetScanned()
            found.merge(table.spans(of: wanted))
            guard isChanged else { continue }
            if tables.byteCount + table.byteCount > cacheBytesMax / 2 {
                tables.compact(around: changing)
            }
            guard tables.byteCount + table.byteCount <= cacheBytesMax else { continue }
            guard tables.updateValue(table, forKey: period) == nil else { continue }
            context.noteProgress(Double(keptCount) / Double(pieces.count))
            keptCount += 1
        }
        return found.spans
    }

    /// Days, and hours in the days that change: the present one, and those in which a retention
    /// period ends.
    private func periods(of time: TimeRange, changing: [Timestamp]) -> [TimeRange] {
        let extents = context.snapshot.extents(in: time)
        let days = Set(extents.flatMap { [UTCDay.number($0.first), UTCDay.number($0.last)] })
        var cuts = Set(days.flatMap { [UTCDay.start($0), UTCDay.end($0)] })
        for edge in changing where days.contains(UTCDay.number(edge)) {
            cuts.formUnion(
                (1..<24).map { UTCDay.start(UTCDay.number(edge)).saturatingAdd($0 * Self.hour) })
        }
        let edges =
            [time.start] + cuts.filter { $0 > time.start && $0 < time.end }.sorted() + [time.end]
        return zip(edges, edges.dropFirst()).map { TimeRange(start: $0, end: $1) }
    }
}

extension ErrorHistory {
    /// One entry of the result cache.
    private struct Cache {
        private var entry:
            (parts: KeptParts, question: KeptParts.Question, history: SnapshotHistory)?

        /// - Parameter text: nil bypasses the cache.
        init(_ text: String?, _ context: QueryContext) {
            guard let text, context.passes.contains(.cacheResults), let parts = context.parts,
                let history = context.snapshot.history
            else {
                return
            }
            var question = KeptParts.Question(kind: .errors, history, text: text)
            question.isRecurring = context.limits.isRecurring
            entry = (parts, question, history)
        }

        func unchangedTables() -> [TimeRange: ErrorTable] {
            guard let entry, case .errors(let kept)? = entry.parts.value(entry.question) else {
                return [:]
            }
            let unchanged = entry.history.unchanged(since: kept.version)
            return kept.tables.filter { unchanged.cover($0.key) }
        }

        func keep(_ tables: [TimeRange: ErrorTable]) {
            guard let entry else { return }
            entry.parts.keep(
                .errors(KeptErrors(tables: tables, version: entry.history.version)),
                for: entry.question)
        }
    }
}

extension Matcher {
    package init(services: some Sequence<String>) {
        let names = Set(services).sorted().map {
            #"\Q\#($0.replacing(#"\E"#, with: #"\E\\E\Q"#))\E"#
        }
        self.init(ErrorLabel.service, .matches, names.joined(separator: "|"))
    }
}
