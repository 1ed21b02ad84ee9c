import LogModel
import LokiAPI

/// A rule with `record`: writes the result of its query as series.
struct RecordingRule: RuleKind {
    static let type = "recording"
    let compiled: CompiledRule
    private var wait = BacklogWait()
    private var backlog = RecordingBacklog()
    private var review = RecordingReview()

    init?(_ rule: CompiledRule, isLive: Bool) {
        guard rule.rule.kind == .record else { return nil }
        compiled = rule
    }

    var book: ActiveAlerts {
        get { ActiveAlerts() }
        set { precondition(newValue.alerts.isEmpty, "a recording rule has no alerts") }
    }

    var status: RuleStatus {
        RuleStatus(
            idleState: "recording", undecided: wait.undecided, recordedName: rule.name,
            unwritten: backlog.cursors, byteCount: review.byteCount)
    }

    mutating func prepare(_ step: inout RuleStep) async {
        guard let tick = step.tick else { return }
        // While nothing arrives, a series gets a gap rather than zeros.
        step.tick = await wait.applied(to: tick, of: compiled, outlastsSilence: true)
        if !step.isFirst && tick.firstUnevaluated < tick.time {
            backlog.postpone(from: tick.firstUnevaluated)
        }
        await review.begin(compiled, step, tick)
    }

    /// Returns the samples whose lines have arrived, including those of past steps, and revisions
    /// of those that late lines have changed.
    mutating func evaluate(_ step: RuleStep) async throws(RuleRun.Failure) -> RuleOutput {
        let found = try await step.samples(of: compiled)
        let present = try samples(of: .samples(found), at: step.queryTime, limit: step.group.limit)
        guard let tick = step.tick else { return RuleOutput(samples: present) }
        let revised = await review.revise(self, backlog: backlog, tick)
        var open = step.openSeries.union(revised.reopened)
        let past = await backlog.release(self, present: present, open: &open, tick)
        let written = revised.samples + past + present.filter { !backlog.waits($0.labels) }
        review.note(written, of: compiled, at: tick.time)
        return RuleOutput(
            samples: written, waitingSeries: open.filter(backlog.waits),
            reopenedSeries: revised.reopened,
            error: (backlog.failure ?? revised.failure).map { "cannot record a past step: \($0)" })
    }

    mutating func fail(_ failure: RuleRun.Failure, _ step: RuleStep) {
        guard failure.isUnavailable, step.tick?.source.backfills == true else { return }
        backlog.postpone(from: step.time)
    }

    /// Applies the rule's name and labels.
    func samples(of answer: RuleAnswer, at time: Timestamp, limit: Int) throws(RuleRun.Failure)
        -> [RecordedSample]
    {
        guard case .samples(let found) = answer else {
            throw RuleRun.Failure("the query has failed")
        }
        if limit > 0, found.count > limit {
            throw RuleRun.Failure("exceeded limit of \(limit) with \(found.count) series")
        }
        var seen: Set<Labels> = []
        var samples: [RecordedSample] = []
        for sample in found {
            var labels = sample.labels
            for label in rule.labels {
                labels[label.name] = label.value.isEmpty ? nil : label.value
            }
            labels["__name__"] = rule.name
            guard seen.insert(labels).inserted else {
                throw RuleRun.Failure(
                    "vector contains metrics with the same labelset after applying rule labels")
            }
            samples.append(RecordedSample(labels, time, sample.value))
        }
        return samples
    }

    mutating func inherit(_ old: RecordingRule, at time: Timestamp) {
        wait = old.wait
        backlog = old.backlog
        review = old.review
    }

    func write(to object: inout JSONObject) {
        review.write(to: &object)
        if backlog.cursors.isEmpty && wait.undecided == nil { return }
        object.object("undecided") { object in
            wait.write(to: &object)
            object.objects("unwritten", backlog.cursors.sorted { $0.key < $1.key }) {
                $1.pairs("of", $0.key.pairs)
                $1.int("first", Int($0.value))
            }
        }
    }

    mutating func restore(_ stored: StoredRule) throws(FormatError) {
        try review.restore(stored.json)
        let json = stored.json["undecided"] ?? .null
        try wait.restore(json)
        for member in try json.elements("unwritten") {
            backlog.cursors[Labels(try member.pairs("of"))] = try member.time("first")
        }
    }

    func mayHaveSent(_ notice: AlertNotice) -> Bool { false }
}
