import LogEngine
import LogModel
import LogQL
import LogScan
import LokiAPI
import PlainSearch

extension CompiledRule {
    /// Nil unless its whole expression is `new_errors`.
    public var newErrors: RangeAggregation? {
        guard rule.kind == .alert, case .metric(.range(let range)) = query else { return nil }
        return range.operation == .newErrors ? range : nil
    }
}

/// A rule whose whole expression is `new_errors`: announces each new error once (decision 0079).
struct ErrorEventRule: RuleKind {
    static let type = "errors"
    private static let listedMax = 100
    private static let listedPerServiceMin = 3

    let compiled: CompiledRule
    /// The recent events, which the API lists as alerts for the query's range.
    var book = ActiveAlerts()
    private let range: RangeAggregation
    private var ledger: ErrorLedger?
    /// The last evaluation by a release that kept no ledger.
    private var upgradedAt: Timestamp?
    private var substitutes = Substitutes()

    /// Backtests and rule tests evaluate only the query.
    init?(_ rule: CompiledRule, isLive: Bool) {
        guard isLive, let range = rule.newErrors else { return nil }
        compiled = rule
        self.range = range
    }

    var timing: RuleTiming { .arrivals }

    var status: RuleStatus {
        RuleStatus(
            isNotifying: false, isLearning: ledger?.position.isLearning ?? true,
            substitutes: substitutes,
            byteCount: ledger?.sources.values.reduce(0) { $0 + 256 * $1.records.count } ?? 0,
            checkpoint: ledger?.position.reviewedAt)
    }

    /// An edited rule would not send an event again.
    func mayHaveSent(_ notice: AlertNotice) -> Bool {
        notice.event != nil || notice.hasLabels(of: rule)
    }

    // MARK: edits and restarts

    mutating func inherit(_ old: ErrorEventRule, at time: Timestamp) {
        ledger = old.ledger
        upgradedAt = old.upgradedAt
        substitutes = old.substitutes
    }

    mutating func adopt(_ old: ErrorEventRule) -> Bool {
        guard ledger == nil, let known = old.ledger else { return false }
        ledger = known
        return true
    }

    func write(to object: inout JSONObject) {
        if let ledger { object.raw("errors", ledger.json) }
    }

    mutating func restore(_ stored: StoredRule) throws(FormatError) {
        upgradedAt = stored.time
        if let json = stored.json["errors"] { ledger = try ErrorLedger(json, readAt: stored.time) }
    }

    // MARK: evaluation

    mutating func fail(_ failure: RuleRun.Failure, _ step: RuleStep) async {
        await substitutes.note(failure, of: compiled, alerts: book.active, step)
    }

    /// Returns the events since the last evaluation.
    mutating func evaluate(_ step: RuleStep) async throws(RuleRun.Failure) -> RuleOutput {
        guard let source = step.evaluation.late, let reader = source.data.errors else {
            throw RuleRun.Failure("the stored errors cannot be read here")
        }
        let time = step.time
        let since = upgradedAt ?? max(source.loadedAt, time.saturatingSubtract(range.range))
        let start = ErrorRuleStart(time: since, mark: source.hasPeers ? nil : source.startMark)
        // This also reads the resolutions and mutes that another node has just accepted.
        let imports = await source.imports()
        var reading = ErrorReading(
            query: range.log, start: start, clock: step.evaluation.clock, ledger: ledger,
            imports: imports)
        do { reading = try await reader(reading) } catch { throw RuleRun.Failure(error) }
        guard var ledger = reading.ledger else { preconditionFailure("a reading has no ledger") }
        let recipients = step.evaluation.routing()
        var factory = AlertFactory(compiled, step)
        var alerts: [ErrorID: Alert] = [:]
        var selection = ErrorSelection(relations: reading.relations)
        for news in reading.news where selection.needsAlert(news) {
            var alert = try await factory.expand(news.sample, at: time)
            describe(news, in: &alert)
            alerts[news.sighting.id] = alert
            selection.recipients[news.sighting.id] = Set(recipients(alert))
        }
        for leader in selection.knownLeaders {
            let alert = try await factory.expand(
                ErrorNews(kind: .new, sighting: leader).sample, at: time)
            selection.recipients[leader.id] = Set(recipients(alert))
        }
        let routed = selection.sort(reading.news, &ledger)
        let hold = ErrorHold(matchers: range.log.matchers, step: step)
        let ready = await hold.released(of: routed, followers: selection.following, &ledger)
        let due = ledger.select(ready, at: step.evaluation.clock.now(), interval: source.interval)
        let skipped = selection.unrouted.compactMap { alerts[$0.sighting.id] }
        let events = (due + selection.followers(of: due, &ledger)).compactMap { news in
            alerts[news.sighting.id].map {
                news.event($0, query: range.log, leader: selection.leader(of: news))
            }
        }
        let output = RuleOutput(events: events)

        let isRewritten = self.ledger?.position.isRewritten(until: ledger.position) ?? false
        let earlier = isRewritten ? [] : book.sorted { $0.state == .firing }
        list(earlier + skipped + events.map(\.alert), since: time.saturatingSubtract(range.range))
        self.ledger = ledger
        substitutes = Substitutes()
        return output
    }

    private func describe(_ news: ErrorNews, in alert: inout Alert) {
        alert.state = .firing
        alert.firedAt = alert.activeAt
        alert.onset = news.sighting.first
        // The summary of a rule from before 0.7.0 would call a surge a new error.
        let knowsSurges = rule.annotations.contains { $0.value.contains(ErrorNews.surgingLabel) }
        guard news.kind == .surging && !knowsSurges else { return }
        let latest = news.sighting.latest
        alert.annotate(
            "summary", "\(latest.key.service) logs an error far more often: \(latest.title)")
    }

    private mutating func list(_ alerts: [Alert], since start: Timestamp) {
        let recent = alerts.filter { $0.activeAt > start }.sorted { $0.activeAt < $1.activeAt }
        // One service's flood must not displace the events of another, whose team sees no others.
        let byService = Dictionary(grouping: recent) { $0.series[ErrorLabel.service] }.values
        let share = max(
            byService.map(\.count).fairShare(of: Self.listedMax), Self.listedPerServiceMin)
        let kept = byService.flatMap { $0.suffix(share) }.sorted { $0.activeAt < $1.activeAt }
        var listed = Array(kept.suffix(10 * Self.listedMax))
        for index in listed.indices {
            listed[index].isEvent = true
            listed[index].lastSentAt = [:]
            listed[index].incidentKeys = [:]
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

    fileprivate func event(_ alert: Alert, query: LogQuery, leader: ErrorSighting?) -> ErrorEvent {
        let key = sighting.latest.key
        let facts = ErrorEvent.Facts(
            kind: kind, term: sighting.term, environment: key.environment ?? "",
            version: sighting.latest.version, usualCount: surge?.usualCount, leader: leader?.term)
        let time = sighting.latestTime
        let lines = LineQuery(
            query: key.lines(among: query), times: TimeRange(first: time, last: time))
        return ErrorEvent(alert: alert, facts: facts, lines: lines)
    }
}

extension ErrorSighting {
    fileprivate var term: String {
        let key = latest.key
        let family = ErrorKey(service: key.service, fingerprint: "", variant: id.variant)
        return key.variant == family.variant ? key.term : family.term
    }
}

extension ErrorKey {
    fileprivate var term: String {
        ErrorTerm(fingerprint: fingerprint, variant: variant, service: service).text
    }

    /// The rule's selector keeps the quoted line within what its owner may read.
    func lines(among rule: LogQuery) -> LogQuery {
        LogQuery(matchers: rule.matchers + query.matchers, stages: query.stages)
    }
}
