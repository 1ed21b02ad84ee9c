import LogEngine
import LogModel
import LogQL

/// Compares the errors since an alert's onset with those of the time before.
struct ErrorSearch: Sendable {
    private static let second = Int64.nanosecondsPerSecond
    /// An error that has come in this many bursts, as from an hourly job, is usual.
    private static let burstsMin = 3
    /// Long enough for those of an hourly job.
    private static let baselineLength = 200 * 60 * second
    /// Only the most frequent groups are compared, and an example is read of fewer still.
    private static let comparedMax = 500
    private static let examplesMax = 24

    let onset: Onset
    let end: Timestamp
    /// The times of some of the lines that have caused the alert.
    let failures: [Timestamp]
    /// The rule's own filters against harmless errors.
    let exclusions: [Stage]

    var time: TimeRange { TimeRange(start: onset.time.start - Onset.lead, end: end) }

    /// The time just before, in which an earlier outage may be going on.
    private var recent: TimeRange { baseline(min(end - time.start, Self.baselineLength)) }

    private func baseline(_ length: Int64) -> TimeRange {
        TimeRange(start: time.start - length, end: time.start)
    }

    /// Returns the most frequent first, without bare failures.
    ///
    /// - Parameter listsAll: adds those that have neither risen nor accompany the failures.
    func errors(
        among matchers: [Matcher], listsAll: Bool = false, in logs: any CauseLogs
    ) async throws -> [Suspect] {
        try await logs.errors(among: LogQuery(matchers: matchers), in: time) {
            (triage) async throws(QueryError) in
            let groups = try await groups(among: matchers, triage)
            let others = listsAll ? groups.filter { !$0.isSuspect } : []
            let chosen = groups.filter { $0.isSuspect && !$0.row.isStatus }
            var suspects: [Suspect] = []
            for group in chosen.prefix(Self.examplesMax) + others.prefix(Self.examplesMax) {
                let row = group.row
                var query = row.newest.query
                query.matchers += matchers
                query.stages += exclusions
                guard let line = try await triage.line(of: query, at: row.inRange.last) else {
                    continue
                }
                let suspect = Suspect(
                    keys: [row.key], example: ExaminedLine(line), count: row.count,
                    first: row.inRange.first, last: row.inRange.last, expected: group.expected,
                    accompanies: group.coincidence.isCertain)
                let same = suspects.firstIndex {
                    $0.service == suspect.service && $0.hasRisen == suspect.hasRisen
                        && $0.example.kind == suspect.example.kind
                }
                if let same { suspects[same].merge(suspect) } else { suspects.append(suspect) }
            }
            return suspects.sorted { $0.count > $1.count }
        }
    }

    private struct Group {
        let row: ErrorRow
        var coincidence: Coincidence
        var expected = 0.0

        var hasRisen: Bool {
            Excess.isSignificant(Double(row.count), expected: expected, minimum: 1)
        }
        var isSuspect: Bool { hasRisen || coincidence.isCertain }
    }

    private func groups(
        among matchers: [Matcher], _ triage: ErrorTriage
    ) async throws(QueryError) -> [Group] {
        let all = try await triage.counts(of: matchers, in: time)
        let rows = all.sorted { ($0.count, $0.key) > ($1.count, $1.key) }.prefix(Self.comparedMax)
        let coincidence = Coincidence(failures: failures)
        var groups = rows.map { Group(row: $0, coincidence: coincidence) }
        for before in [recent, baseline(Self.baselineLength)] {
            let risen = groups.indices.filter { groups[$0].hasRisen }
            if risen.isEmpty { break }
            let services = Matcher(services: risen.map { groups[$0].row.key.service })
            let earlier = try await triage.counts(of: matchers + [services], in: before)
            for index in risen {
                let row = groups[index].row
                let same = earlier.filter { $0.key.covers(row.newest) || row.key.covers($0.newest) }
                let expected = same.reduce(0) { $0 + expectedCount($1, in: before) }
                groups[index].expected = max(groups[index].expected, expected)
            }
        }
        let compared = groups.indices.filter { !groups[$0].row.isStatus }.prefix(Self.examplesMax)
        for range in compared.isEmpty ? [] : coincidence.ranges {
            try await triage.forEach(of: matchers, in: range) { key, times in
                guard let index = compared.first(where: { groups[$0].row.key.covers(key) }) else {
                    return
                }
                groups[index].coincidence.add(times)
            }
        }
        return groups
    }

    /// Returns how often an error would have occurred during the alert if nothing had changed.
    private func expectedCount(_ row: ErrorRow, in baseline: TimeRange) -> Double {
        let peaks = row.trend.split(separator: 0).compactMap { $0.max() }.sorted(by: >)
        let recurring = Double(peaks.dropFirst(Self.burstsMin - 1).first ?? 0)
        let repeats = Double(row.count - 1)
        func seconds(_ start: Timestamp, _ end: Timestamp) -> Double {
            Double(max(end - start, Self.second)) / Double(Self.second)
        }
        let span = row.inRange
        let missing = repeats * seconds(span.last, baseline.end) / seconds(span.first, span.last)
        // An incident that has ended is no background.
        if Excess.isSignificant(missing, expected: 1) { return recurring }
        return max(
            recurring, repeats * seconds(time.start, end) / seconds(span.first, baseline.end))
    }
}

/// Some programs log their exceptions, slow queries and retries as warnings.
extension ErrorSearch {
    /// Returns the warnings that have risen, the most frequent first.
    func warnings(among matchers: [Matcher], in logs: any CauseLogs) async throws -> [Suspect] {
        let level = Matcher("detected_level", .equal, "warn")
        var query = LogQuery(matchers: matchers, stages: [.labelFilter(.string(level))])
        query.stages += exclusions + [.notErrors, .fingerprint]
        let current = try await counts(of: query, in: time, logs)
        if current.isEmpty { return [] }
        let earlier = try await counts(of: query, in: recent, logs)
        let scale = Double(end - time.start) / Double(recent.end - recent.start)
        var suspects: [Suspect] = []
        for (labels, count) in current.sorted(by: { ($0.value, $0.key) > ($1.value, $1.key) }) {
            let expected = scale * (earlier[labels] ?? 0)
            guard Excess.isSignificant(count, expected: expected),
                suspects.count < Self.examplesMax
            else { continue }
            var own = query
            own.stages += labels.pairs.map {
                .labelFilter(.string(Matcher($0.name, .equal, $0.value)))
            }
            guard let line = try await logs.oldest(1, of: own, in: time).first else { continue }
            suspects.append(
                Suspect(
                    keys: [], example: ExaminedLine(line), count: Int(count),
                    first: line.entry.time, last: end, expected: expected))
        }
        return suspects.filter { $0.example.line.outcome == nil && !$0.example.line.isHarmless }
    }

    private func counts(
        of query: LogQuery, in time: TimeRange, _ logs: any CauseLogs
    ) async throws -> [Labels: Double] {
        let range = RangeAggregation(
            operation: .countOverTime, log: query, range: time.end - time.start, offset: 0)
        var sum = VectorAggregation(operation: .sum, inner: .range(range))
        sum.grouping = Grouping(
            without: false, labels: [ErrorLabel.service, ErrorLabel.fingerprint])
        let request = MetricQueryRequest(
            query: .vector(sum), start: time.end, end: time.end, step: Self.second)
        guard case .vector(let samples) = try await logs.evaluate(request) else { return [:] }
        return Dictionary(samples.map { ($0.labels, $0.value) }, uniquingKeysWith: +)
    }
}
