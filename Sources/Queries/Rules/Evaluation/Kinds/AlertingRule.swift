import LineRules
import LogModel
import LokiAPI

/// A rule with `alert`: each series of its query is an alert.
///
/// While all lines are punctual, ``ActiveAlerts`` changes the alerts as Loki does. Otherwise an
/// ``AlertReview`` evaluates the past steps again, and decides their states.
struct AlertingRule: RuleKind {
    static let type = "alerting"
    let compiled: CompiledRule
    var book = ActiveAlerts()
    private var baseline: Baseline?
    private var wait = BacklogWait()
    private var review = AlertReview()
    private var substitutes = Substitutes()
    /// The series that were found although a pending redaction masks their text in other lines.
    private var unmaskedSeries: Set<Labels> = []
    /// The redactions that were pending during the last evaluation. If one has been cancelled
    /// since, the original series continue the masked ones.
    private var earlierRedactors: [Redactor] = []

    init?(_ rule: CompiledRule, isLive: Bool) {
        compiled = rule
        baseline = rule.baseline
    }

    var timing: RuleTiming { .reviewedSteps(isInReview: review.state.since != nil) }

    var status: RuleStatus {
        RuleStatus(
            isNotifying: substitutes.keepsAlerts, undecided: wait.undecided,
            substitutes: substitutes, byteCount: review.byteCount,
            checkpoint: review.state.definition.map(Int64.init))
    }

    // MARK: evaluation

    mutating func prepare(_ step: inout RuleStep) async {
        guard var tick = step.tick else { return }
        tick = await wait.applied(to: tick, of: compiled, outlastsSilence: false)
        step.tick = tick
        let isLost = !Loss.suspected(by: compiled, from: tick.time, tick).isEmpty
        let backlog = tick.coverage.debts.first { !$0.isLate }
        substitutes.outageReason = backlog?.reason ?? (isLost ? Loss.reason : nil)
        await review.begin(compiled, isNew: step.isFirst, tick)
    }

    mutating func evaluate(_ step: RuleStep) async throws(RuleRun.Failure) -> RuleOutput {
        let pending = step.evaluation.late?.data.redactors ?? { [] }
        let before = pending()
        let present = try await step.samples(of: compiled)
        let after = pending()
        let redactors = earlierRedactors.count > after.count ? earlierRedactors : after
        earlierRedactors = before.count > after.count ? before : after
        let withoutPast = try await continueRedacted(present, redactors, step)
        try await updateAlerts(present, withoutPast: withoutPast, step)
        let limit = step.group.limit
        if limit > 0, case let count = book.active.count, count > limit {
            var failure = RuleRun.Failure("exceeded limit of \(limit) with \(count) alerts")
            failure.isOverLimit = true
            failure.clearsAlerts = true
            throw failure
        }
        review.succeed()
        substitutes = Substitutes(outageReason: substitutes.outageReason)
        return RuleOutput()
    }

    mutating func fail(_ failure: RuleRun.Failure, _ step: RuleStep) async {
        if let tick = step.tick { review.fail(failure, tick) }
        await substitutes.note(failure, of: compiled, alerts: book.active, step)
        if failure.clearsAlerts {
            book.clear(at: step.time, reason: "the rule has exceeded its limit")
        }
        guard substitutes.keepsAlerts else { return }
        let reason = "the rule cannot be evaluated: " + failure.reason.cut(to: 200)
        for alert in book.active where alert.state == .firing {
            book.update(alert.labels) { $0.annotate(Alert.heldAnnotation, reason) }
        }
    }

    /// - Parameter redactors: include every redaction that the query has applied.
    /// - Returns: the series of the alerts whose earlier lines are masked.
    private mutating func continueRedacted(
        _ present: [RuleSample], _ redactors: [Redactor], _ step: RuleStep
    ) async throws(RuleRun.Failure) -> Set<Labels> {
        guard !book.alerts.isEmpty, !redactors.isEmpty else {
            unmaskedSeries = []
            return []
        }
        let succession = AlertSuccession(redactors, externalLabels: step.evaluation.externalLabels)
        let found = Set(present.map(\.labels))
        var factory = AlertFactory(compiled, step)
        var heirs: [(new: Alert, old: Alert)] = []
        for (sample, old) in succession.heirs(among: present, of: book.active) {
            let new = try await factory.expand(sample, at: step.queryTime)
            heirs.append((new: new, old: old))
        }
        for (new, old) in succession.withoutRivals(heirs) {
            guard book.add(succession.continuing(old, as: new)) else { continue }
            if let periods = review.state.series[old.series] {
                review.state.series[new.series] = periods
            }
            if !found.contains(old.series) && succession.isMasked(new.series, of: old) {
                book.remove(old.labels)
                review.state.series[old.series] = nil
            }
        }
        let unmasked = book.active.filter { succession.changes($0.series) }
        // Masked lines get no successors, so a baseline would never see them recover.
        for alert in book.active where !found.contains(alert.series) {
            let hasHeir = unmasked.contains { heir in
                heir.activeAt == alert.activeAt && found.contains(heir.series)
                    && succession.isMasked(alert.series, of: heir)
            }
            if hasHeir { book.remove(alert.labels) }
        }
        let series = Set(unmasked.map(\.series))
        unmaskedSeries = series.intersection(unmaskedSeries.union(found))
        let lost = unmasked.filter { $0.state == .firing && !unmaskedSeries.contains($0.series) }
        if !lost.isEmpty && !succession.changes(rule) { try await handOver(lost, succession, step) }
        return series
    }

    /// Passes alerts whose lines are masked on to their masked series, if that is no new sample: it
    /// already has an alert, or its lines pause or are late.
    private mutating func handOver(_ lost: [Alert], _ succession: AlertSuccession, _ step: RuleStep)
        async throws(RuleRun.Failure)
    {
        var states = Dictionary(book.active.map { ($0.series, $0.state) }) { first, _ in first }
        var factory = AlertFactory(compiled, step)
        // An alert that no receiver knows may be silenced by its labels.
        for old in lost where old.lastSentAt.keys.contains(where: \.isDirect) {
            let forms = succession.maskedForms(of: old.series)
            guard let series = forms.last, book.alerts[old.labels] != nil else { continue }
            if forms.contains(where: { states[$0] == .firing }) {
                let reason = "the alert continues under masked labels"
                guard let ended = old.abandoned(at: step.time, reason: reason) else { continue }
                book.update(old.labels) { $0 = ended }
            } else {
                let new = try await factory.expand(
                    RuleSample(series, old.value), at: step.queryTime)
                guard book.add(succession.continuing(old, as: new)) else { continue }
                book.remove(old.labels)
                states[series] = .firing
                let periods = review.state.series[old.series]
                review.state.series[series] = periods
            }
            review.state.series[old.series] = nil
        }
    }

    /// Takes the samples of the current step, and reviews past ones if that is needed.
    ///
    /// - Parameter withoutPast: these series have no baseline, so the threshold alone keeps their alerts.
    private mutating func updateAlerts(
        _ present: [RuleSample], withoutPast: Set<Labels>, _ step: RuleStep
    ) async throws(RuleRun.Failure) {
        var present = present
        var held: [Labels: String] = [:]
        if let tick = step.tick {
            do throws(RuleRun.Failure) {
                if let verdicts = try await review.verdicts(compiled, alerts: book.active, tick) {
                    return try await apply(verdicts, step, tick)
                }
            } catch {
                // An unreadable past must not hide a failure of the present. With a fixed
                // `max_lateness`, only the past shows whether the present has its lines.
                guard error.isUnavailable, !tick.hasFixedLateness else { throw error }
                let reason = "earlier windows cannot be evaluated: " + error.reason.cut(to: 200)
                wait.undecided = Undecided(since: review.state.since ?? step.time, reason: reason)
                present = present.filter { tick.trustedSteps(of: $0.labels, compiled)(step.time) }
                for alert in book.active {
                    held[alert.labels] = tick.coverage.debt(of: alert.series)?.reason
                }
            }
        }
        let judged = book.active.filter { held[$0.labels] == nil }
        var unusual = try await baseline?.samples(
            present, alerts: judged, at: step.queryTime, offset: step.group.queryOffset,
            step.evaluation)
        var factory = AlertFactory(compiled, step)
        let unjudged = withoutPast.subtracting((unusual ?? []).map(\.labels))
        unusual?.append(contentsOf: present.filter { unjudged.contains($0.labels) })
        var found: [Alert] = []
        for sample in unusual ?? present { found.append(try await factory.alert(for: sample)) }
        book.take(
            found, at: step.time, pendingTime: rule.pendingTime,
            keepFiringTime: rule.keepFiringTime, kept: Set(held.keys))
        for (labels, reason) in held {
            book.update(labels) { $0.annotate(Alert.heldAnnotation, reason) }
        }
        if let tick = step.tick { review.close(book.sorted { $0.resolvedAt == step.time }, tick) }
    }

    private mutating func apply(
        _ verdicts: [Labels: ReviewedSeries.Verdict], _ step: RuleStep, _ tick: LateTick
    ) async throws(RuleRun.Failure) {
        let punctual = book.active.filter { $0.state == .firing && !$0.namesPeriod }
        let punctualSeries = Set(punctual.map(\.series))
        var factory = AlertFactory(compiled, step)
        var found: [Alert] = []
        for (series, verdict) in verdicts.sorted(by: { $0.key < $1.key }) {
            guard let point = verdict.point else { continue }
            let past = point.time < step.time ? point.time : nil
            var alert = try await factory.alert(for: RuleSample(series, point.value), at: past)
            let isLate =
                !punctualSeries.contains(series) && (past != nil || verdict.periods.count > 1)
            if verdict.isFiring && (isLate || tick.hasFixedLateness) {
                alert.name(verdict.periods, of: compiled, tick)
            }
            found.append(alert)
        }
        let unchanged = book.active.filter { alert in
            verdicts[alert.series].map { $0.point == nil } ?? false
        }
        book.take(found, at: step.time, pendingTime: .max, kept: Set(unchanged.map(\.labels)))
        for alert in unchanged + found {
            guard let verdict = verdicts[alert.series] else { continue }
            book.update(alert.labels) { $0.apply(verdict, tick) }
        }
    }

    // MARK: edits and restarts

    mutating func inherit(_ old: AlertingRule, at time: Timestamp) {
        wait = old.wait
        review = old.review
        if rule != old.rule { review.forgetResults() }
        substitutes = old.substitutes
        book.waitAgain(at: time, pendingTime: rule.pendingTime)
    }

    mutating func forgetSeries(where isErased: (Labels) -> Bool) -> Bool {
        let erased = review.state.series.keys.filter(isErased)
        for series in erased { review.state.series[series] = nil }
        return !erased.isEmpty
    }

    func write(to object: inout JSONObject) {
        object.object("undecided") { object in
            wait.write(to: &object)
            review.state.write(to: &object)
        }
    }

    mutating func restore(_ stored: StoredRule) throws(FormatError) {
        try wait.restore(stored.json["undecided"] ?? .null)
        review.state = try AlertReview.State(stored)
    }
}

extension Alert {
    fileprivate mutating func apply(_ verdict: ReviewedSeries.Verdict, _ tick: LateTick) {
        annotate(Self.heldAnnotation, verdict.reason)
        if state == .pending { activeAt = verdict.periods[0].first }
        guard verdict.isFiring, let last = verdict.periods.last?.last else { return }
        state = .firing
        firedAt = verdict.periods.count > 1 ? tick.time : firedAt ?? tick.time
        missingSince = last < tick.time ? last + tick.interval : nil
    }
}
