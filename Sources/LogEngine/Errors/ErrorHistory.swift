import LogModel
import LogQL
import LogScan

/// What has occurred in each period that an ``ErrorHistory`` has read.
struct KeptErrors: Sendable {
    typealias Table = [ErrorKey: ErrorSpan]

    static let groupBytes = 200

    var tables: [TimeRange: Table] = [:]
    var version: SnapshotHistory.Version

    var byteCount: Int { tables.values.reduce(0) { $0 + Self.byteCount(of: $1) } }

    static func byteCount(of table: Table) -> Int { 128 + groupBytes * table.count }
}

/// A group's occurrences from a time on.
struct ErrorsSince: Hashable {
    let key: ErrorKey
    let start: Timestamp
}

/// Looks back over all stored lines of a selector, a day at a time. The result cache keeps each day until its lines change.
struct ErrorHistory {
    typealias Firsts = [ErrorsSince: Timestamp]

    private static let hour = 3600 * Timestamp.nanosecondsPerSecond

    let matchers: [Matcher]
    let context: QueryContext

    /// Returns the spans of those of the groups that have occurred.
    ///
    /// - Parameter needsOnlyLast: the search ends once each group is found, so only ``ErrorSpan/last`` is right.
    func spans(of keys: Set<ErrorKey>, in time: TimeRange, needsOnlyLast: Bool = false) async throws(QueryError) -> KeptErrors.Table {
        var scan: ErrorScan?
        let groupsMax = (context.parts?.valueBytesMax ?? 0) / KeptErrors.groupBytes
        return try await search(for: keys, in: time, kind: "errors", stopsEarly: needsOnlyLast) { (period) async throws(QueryError) in
            if scan == nil { scan = try ErrorScan(LogQuery(matchers: matchers), context: context) }
            var table = KeptErrors.Table()
            try await scan?.forEach(in: period) { (key, _, version, times) throws(QueryError) in
                // Such a table does not fit the cache, so nothing will ask it for other groups.
                if table.count > groupsMax && !keys.contains(key) { return }
                if table[key] == nil { try context.reserve(KeptErrors.groupBytes) }
                table[key, default: ErrorSpan()].merge(ErrorSpan(times, version: version))
            }
            context.release(KeptErrors.groupBytes * table.count)
            return table
        }
    }

    /// Returns those of the services that have any line before a time.
    func services(among names: Set<String>, before end: Timestamp) async throws(QueryError) -> Set<String> {
        let keys = Set(names.map { ErrorKey(service: $0, fingerprint: "") })
        let time = TimeRange(start: .min, end: end)
        let found = try await search(for: keys, in: time, kind: "services", stopsEarly: true) { (period) async throws(QueryError) in
            var values = DistinctLabels(.values(of: ErrorLabel.service))
            let matching = try PipelinePlan(LogQuery(matchers: matchers), passes: []).matching
            do throws(StorageError) { try context.snapshot.collectLabels(into: &values, matching: matching, in: period) } catch {
                throw context.failure(error)
            }
            let keys = (0..<values.texts.count).map { ErrorKey(service: values.texts.string($0), fingerprint: "") }
            return Dictionary(keys.map { ($0, ErrorSpan()) }) { $1 }
        }
        return Set(found.keys.map(\.service))
    }

    /// Returns the first of each of the occurrences that pass the plan's stages. The result cache keeps the period that it ends.
    func firstTimes(of wanted: Set<ErrorsSince>, passing plan: RangePlan, before end: Timestamp) async throws(QueryError) -> Firsts {
        let stages = plan.aggregation.log.stages
        let cache = Cache(plan.isCacheable ? "first \(LogQuery(matchers: matchers, stages: stages))" : nil, context)
        var firsts = Firsts()
        let byKey = Dictionary(grouping: wanted, by: \.key)
        for (period, table) in cache.unchangedTables() where period.end <= end {
            for errors in table.keys.flatMap({ byKey[$0] ?? [] }) where period.contains(errors.start) { firsts[errors] = period.end - 1 }
        }
        let missing = Dictionary(grouping: wanted.subtracting(firsts.keys), by: \.key)
        if let start = missing.values.joined().map(\.start).min() {
            let query = LogQuery(matchers: matchers + [Matcher(services: missing.keys.map(\.service))], stages: stages)
            try await ErrorScan(query, context: context).forEach(in: TimeRange(start: start, end: end)) { key, _, _, times in
                for errors in missing[key] ?? [] {
                    guard let next = times[times.partition { $0 < errors.start }...].first else { continue }
                    firsts[errors] = min(firsts[errors] ?? .max, next)
                }
            }
        }
        var tables: [TimeRange: KeptErrors.Table] = [:]
        for (errors, time) in firsts { tables[TimeRange(first: errors.start, last: time), default: [:]][errors.key] = ErrorSpan() }
        cache.keep(tables)
        return firsts
    }

    /// Visits the periods from the newest to the oldest.
    private func search(
        for keys: Set<ErrorKey>, in time: TimeRange, kind: String, stopsEarly: Bool,
        read: (TimeRange) async throws(QueryError) -> KeptErrors.Table
    ) async throws(QueryError) -> KeptErrors.Table {
        if keys.isEmpty || time.isEmpty { return [:] }
        let periods = periods(of: time)
        let cache = Cache("\(kind) \(LogQuery(matchers: matchers))", context)
        let current = Set(periods)
        var tables = cache.unchangedTables().filter { current.contains($0.key) }
        var room = tables.values.reduce((context.parts?.valueBytesMax ?? 0)) { $0 - KeptErrors.byteCount(of: $1) }
        defer { cache.keep(tables) }
        var found = KeptErrors.Table()
        for period in periods.reversed() where !stopsEarly || found.count < keys.count {
            let table = if let known = tables[period] { known } else { try await read(period) }
            try context.check()
            context.resetScanned()
            if tables[period] == nil && KeptErrors.byteCount(of: table) <= room {
                tables[period] = table
                room -= KeptErrors.byteCount(of: table)
                context.noteProgress(Double(tables.count - 1) / Double(periods.count))
            }
            for (key, span) in table where keys.contains(key) { found[key, default: ErrorSpan()].merge(span) }
        }
        return found
    }

    /// Days, and hours in the days that change: the present one, and those in which a retention period ends.
    private func periods(of time: TimeRange) -> [TimeRange] {
        let extents = context.snapshot.extents(in: time)
        let days = Set(extents.flatMap { [UTCDay.number($0.first), UTCDay.number($0.last)] })
        var cuts = Set(days.flatMap { [UTCDay.start($0), UTCDay.end($0)] })
        let history = context.snapshot.history
        for edge in [min(time.end, history?.now ?? .max)] + (history?.version.expiries ?? []) where days.contains(UTCDay.number(edge)) {
            cuts.formUnion((1..<24).map { UTCDay.start(UTCDay.number(edge)).saturatingAdd($0 * Self.hour) })
        }
        let edges = [time.start] + cuts.filter { $0 > time.start && $0 < time.end }.sorted() + [time.end]
        return zip(edges, edges.dropFirst()).map { TimeRange(start: $0, end: $1) }
    }
}

extension ErrorHistory {
    /// One entry of the result cache.
    private struct Cache {
        private var entry: (parts: KeptParts, question: KeptParts.Question, history: SnapshotHistory)?

        /// - Parameter text: nil bypasses the cache.
        init(_ text: String?, _ context: QueryContext) {
            guard let text, context.passes.contains(.cacheResults), let parts = context.parts, let history = context.snapshot.history else {
                return
            }
            var question = KeptParts.Question(kind: .errors, history, text: text)
            question.isRecurring = context.limits.isRecurring
            entry = (parts, question, history)
        }

        func unchangedTables() -> [TimeRange: KeptErrors.Table] {
            guard let entry, case .errors(let kept)? = entry.parts.value(entry.question) else { return [:] }
            let unchanged = entry.history.unchanged(since: kept.version)
            return kept.tables.filter { unchanged.cover($0.key) }
        }

        func keep(_ tables: [TimeRange: KeptErrors.Table]) {
            guard let entry else { return }
            entry.parts.keep(.errors(KeptErrors(tables: tables, version: entry.history.version)), for: entry.question)
        }
    }
}

extension Matcher {
    init(services: some Sequence<String>) {
        let names = Set(services).sorted().map { #"\Q\#($0.replacing(#"\E"#, with: #"\E\\E\Q"#))\E"# }
        self.init(ErrorLabel.service, .matches, names.joined(separator: "|"))
    }
}
