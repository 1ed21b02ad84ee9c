import LogEngine
import LogModel
import LogQL
import LogScan
import LokiAPI
import PlainSearch

/// The state of an alerting rule whose whole expression is `new_errors`.
struct ErrorRuleState: Sendable {
    var ledger: ErrorLedger?
    /// The last evaluation by a release that kept no ledger.
    var upgradedAt: Timestamp?
    /// Of the last evaluation, until they are planned.
    var events: [ErrorEvent] = []

    /// Includes the stored form.
    var byteCount: Int { ledger?.sources.values.reduce(0) { $0 + 256 * $1.records.count } ?? 0 }
}

extension CompiledRule {
    /// Nil unless it is an event rule.
    public var newErrors: RangeAggregation? {
        guard rule.kind == .alert, case .metric(.range(let range)) = query else { return nil }
        return range.operation == .newErrors ? range : nil
    }
}

extension GroupRun {
    public var eventCount: Int { rules.reduce(0) { $0 + $1.errors.events.count } }

    /// Whether it has only event rules, and one of them has not read the store yet.
    public var awaitsKnownErrors: Bool {
        rules.allSatisfy { $0.compiled.newErrors != nil }
            && rules.contains { $0.errors.ledger == nil }
    }

    /// Removes and returns the events of each rule that has some.
    public mutating func takeEvents() -> [[ErrorEvent]] {
        rules.indices.map { exchange(&rules[$0].errors.events, with: []) }.filter { !$0.isEmpty }
    }

    /// Lets event rules whose name or labels were edited continue where they were.
    mutating func adopt(_ ledgers: [ErrorLedger]) {
        let lacking = rules.indices.filter {
            rules[$0].compiled.newErrors != nil && rules[$0].errors.ledger == nil
        }
        for (index, ledger) in zip(lacking, ledgers) { rules[index].errors.ledger = ledger }
    }
}

extension RuleRun {
    private static let listedMax = 100

    /// Whether it is still reading the stored errors, and so announces none.
    public var isLearning: Bool { errors.ledger?.position.isLearning ?? true }

    /// Finds the events since the last evaluation. They are also listed as alerts for the query's
    /// range, but those notify nobody.
    mutating func findEvents(
        _ range: RangeAggregation, from source: ErrorSource, at time: Timestamp,
        _ evaluation: RuleEvaluation
    ) async throws(Failure) {
        let reading = try await read(range, from: source, at: time, clock: evaluation.clock)
        guard var ledger = reading.ledger else { preconditionFailure("a reading has no ledger") }
        let planner = source.planner()
        var answers: [String: AlertTemplate.Answer] = [:]
        var alerts: [ErrorID: Alert] = [:]
        var routed: [ErrorNews] = []
        var skipped: [Alert] = []
        for news in reading.news {
            var alert = try await alert(for: news.sample, at: time, evaluation, &answers)
            describe(news, in: &alert)
            if planner.recipients(of: alert).isEmpty {
                if ledger.skip(news) { skipped.append(alert) }
            } else {
                alerts[news.sighting.id] = alert
                routed.append(news)
            }
        }
        let due = ledger.select(routed, at: planner.now, interval: source.interval)
        let events = due.compactMap { news in
            alerts[news.sighting.id].map { news.event($0, query: range.log) }
        }
        errors.events = events + renewals(for: planner.routes.alertmanagers)

        let isRewritten = errors.ledger?.position.isRewritten(until: ledger.position) ?? false
        let earlier = isRewritten ? [] : book.sorted { $0.state == .firing }
        list(earlier + skipped + events.map(\.alert), since: time.saturatingSubtract(range.range))
        errors.ledger = ledger
    }

    private func read(
        _ range: RangeAggregation, from source: ErrorSource, at time: Timestamp, clock: WallClock
    ) async throws(Failure) -> ErrorReading {
        var start = source.start
        start.time = errors.upgradedAt ?? max(start.time, time.saturatingSubtract(range.range))
        do {
            return try await source.read(
                ErrorReading(query: range.log, start: start, clock: clock, ledger: errors.ledger))
        } catch let error as APIError {
            let isUnavailable = error.status >= 500 || error.status == 429
            throw Failure(query: error.message, isUnavailable: isUnavailable)
        } catch {
            throw Failure(query: "\(error)")
        }
    }

    private func describe(_ news: ErrorNews, in alert: inout Alert) {
        alert.state = .firing
        alert.firedAt = alert.activeAt
        // The summary of a rule from before 0.7.0 would call a surge a new error.
        let knowsSurges = rule.annotations.contains { $0.value.contains(ErrorNews.surgingLabel) }
        guard news.kind == .surging && !knowsSurges else { return }
        let latest = news.sighting.latest
        alert.annotate(
            "summary", "\(latest.key.service) logs an error far more often: \(latest.title)")
    }

    /// An Alertmanager would soon report the alerts that an earlier release has sent as resolved.
    private func renewals(for alertmanagers: [String]) -> [ErrorEvent] {
        book.sorted { $0.state == .firing && $0.lastSentAt[.alertmanager] != nil }.map { alert in
            let key = ErrorKey(
                service: alert.series[ErrorLabel.service] ?? "",
                fingerprint: alert.series[ErrorLabel.fingerprint] ?? "")
            return ErrorEvent(
                alert: alert, facts: ErrorEvent.Facts(kind: .new, term: key.term),
                lines: nil, receivers: Set(alertmanagers))
        }
    }

    private mutating func list(_ alerts: [Alert], since start: Timestamp) {
        let recent = alerts.filter { $0.activeAt > start }.sorted { $0.activeAt < $1.activeAt }
        var listed = Array(recent.suffix(Self.listedMax))
        for index in listed.indices {
            listed[index].isEvent = true
            listed[index].lastSentAt = [:]
            listed[index].incidents = [:]
        }
        book = ActiveAlerts(listed)
    }
}

extension ErrorNews {
    fileprivate static let surgingLabel = "error_surging"
    private static let environmentLabel = "environment"
    static let labelNames =
        ErrorLabel.identifying + [
            ErrorLabel.variant, ErrorLabel.resolved, surgingLabel, environmentLabel,
        ]

    fileprivate var sample: RuleSample {
        let key = sighting.latest.key
        let resolved = kind == .returned ? sighting.resolved.map(RFC3339.shortestText) : nil
        let labels = [
            Label(ErrorLabel.service, key.service),
            Label(ErrorLabel.fingerprint, key.fingerprint),
            Label(ErrorLabel.variant, sighting.id.variant),
            Label(ErrorLabel.title, sighting.latest.title),
            Label(ErrorLabel.resolved, resolved ?? ""),
            Label(Self.surgingLabel, kind == .surging ? "true" : ""),
            Label(Self.environmentLabel, key.environment ?? ""),
        ]
        let count = surge?.count ?? sighting.count
        return RuleSample(Labels(labels.filter { !$0.value.isEmpty }), Double(count))
    }

    fileprivate func event(_ alert: Alert, query: LogQuery) -> ErrorEvent {
        let key = sighting.latest.key
        let family = ErrorKey(service: key.service, fingerprint: "", variant: sighting.id.variant)
        let facts = ErrorEvent.Facts(
            kind: kind, term: key.variant == family.variant ? key.term : family.term,
            environment: key.environment ?? "", version: sighting.latest.version,
            usualCount: surge?.usualCount)
        let time = sighting.latest.times.last ?? sighting.last
        let lines = LineQuery(
            query: key.lines(among: query), times: TimeRange(first: time, last: time))
        return ErrorEvent(alert: alert, facts: facts, lines: lines)
    }
}

extension ErrorKey {
    fileprivate var term: String {
        ErrorTerm(fingerprint: fingerprint, variant: variant, service: service).text
    }

    /// The rule's selector keeps the quoted line within what its owner may read.
    fileprivate func lines(among rule: LogQuery) -> LogQuery {
        LogQuery(matchers: rule.matchers + query.matchers, stages: query.stages)
    }
}
