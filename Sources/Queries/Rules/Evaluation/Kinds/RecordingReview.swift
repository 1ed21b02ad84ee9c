import LogModel
import LogQL
import LogScan
import LokiAPI

/// Revises the stored samples of a recording rule for lines that it has not waited for, such as an
/// agent's backlog (decision 0081). It writes only the samples that differ from the stored ones.
struct RecordingReview: Sendable {
    struct Revisions {
        var samples: [RecordedSample] = []
        /// The series that have a new sample at their last written step.
        var reopened: Set<Labels> = []
        var failure: String?
    }

    /// Further steps and samples wait for the next evaluation.
    private static let stepsMax = 3600
    private static let samplesMax = 50_000

    /// A checksum of all that decides the samples, apart from the lines; nil while it is disabled.
    private var definition: Int?
    /// Earlier steps are never revised.
    private var floor = Timestamp.max
    private var arrivals = LateArrivals()
    /// Nothing records the lines that arrived between the last evaluation and a restart or failover.
    private var isRestored = false
    /// The times of the steps to revise, ascending and disjoint.
    private var changed: [TimeRange] = []
    /// By step, the series that have a new sample at the step before, and so may lack their end.
    private var unended: [Timestamp: Set<Labels>] = [:]
    private var written = WrittenSamples()

    var byteCount: Int { written.byteCount }

    // MARK: which steps

    /// Notes the steps that need a revision. Call it before each evaluation.
    mutating func begin(_ rule: CompiledRule, _ step: RuleStep, _ tick: LateTick) async {
        guard Self.isEnabled(for: rule, tick) else {
            self = RecordingReview()
            return
        }
        written.forgetOld(tick)
        guard let history = tick.history else { return }
        let first = step.isFirst ? tick.time : tick.firstUnevaluated
        // Samples outlive their lines, so a delete request or another retention must change none.
        let text = "\(tick.interval) \(tick.group.queryOffset) \(history.view) \(rule.shownQuery)"
        let checksum = Int(CRC32C.checksum(Array(text.utf8)))
        let hasSkipped = tick.previous.map { $0 + tick.interval != first } ?? true
        if checksum != definition || hasSkipped {
            definition = checksum
            floor = first
        }
        let expiry = (history.version.expiries.max() ?? .min).saturatingAdd(tick.lookback(of: rule))
        let oldest = max(floor, expiry, tick.time - tick.reach)
        // The step after a change may need an end marker.
        let late = await arrivals.takeSteps(of: rule, tick)
        changed += late.map {
            TimeRange(start: $0.start, end: $0.end.saturatingAdd(tick.interval))
        }
        // A rule over series would now see the samples of its own step, which it could not then.
        if exchange(&isRestored, with: false) && !rule.readsSeries {
            changed.append(TimeRange(start: tick.oldestStep, end: first))
        }
        let past = TimeRange(start: oldest, end: first)
        changed = past.gaps(between: past.gaps(between: changed))
        unended = unended.filter { past.contains($0.key) }
    }

    private static func isEnabled(for rule: CompiledRule, _ tick: LateTick) -> Bool {
        guard tick.measuresLateness(of: rule), !tick.group.isRemoteWriteOnly else { return false }
        // A rule that reads its own samples would revise them forever.
        let own = Labels([Label(InternalStream.series.label, rule.rule.name)])
        return !(rule.readsSeries && rule.streamTest(own))
    }

    /// Remembers all that an evaluation has written.
    mutating func note(_ samples: [RecordedSample], of rule: CompiledRule, at time: Timestamp) {
        guard definition != nil else { return }
        written.add(samples, at: time)
        // Only the series that further lines can disprove are ever withdrawn.
        if rule.metric?.isMonotonic == false { written.own(samples, at: time) }
    }

    // MARK: the revision

    /// - Parameter backlog: its steps have no samples yet.
    mutating func revise(_ run: RecordingRule, backlog: RecordingBacklog, _ tick: LateTick) async
        -> Revisions
    {
        var revisions = Revisions()
        guard !changed.isEmpty, tick.history != nil, let metric = run.compiled.metric else {
            return revisions
        }
        let storedQuery = WrittenSamples.query(for: run.rule, interval: tick.interval)
        let unstored = written.unstored
        var stepCount = 0
        while let range = changed.first {
            let first = tick.step(from: range.start)
            let end = min(range.end, backlog.cursors[Labels()] ?? .max)
            let results = PastResults(metric, from: first, to: end, tick)
            let stored = PastResults(storedQuery, from: first, to: end, tick)
            let losses = await Loss.measured(by: run.compiled, series: [], from: first, tick)
            for step in stride(from: first, to: end, by: Int(tick.interval))
            where !losses.contains(where: { $0.leavesGap(at: step, tick) }) {
                changed[0].start = step
                stepCount += 1
                if stepCount > Self.stepsMax || revisions.samples.count >= Self.samplesMax {
                    return revisions
                }
                let answer = await results.result(at: step)
                let storedAnswer = await stored.result(at: step)
                if let reason = answer.unavailability ?? storedAnswer.unavailability {
                    revisions.failure = reason
                    return revisions
                }
                let time = step.saturatingSubtract(tick.group.queryOffset)
                do {
                    let found = try run.samples(of: answer, at: time, limit: tick.group.limit)
                    let old = Self.values(of: storedAnswer, replacedBy: unstored[time] ?? [:])
                    compare(found, with: old, at: step, backlog: backlog, tick, into: &revisions)
                } catch {
                    revisions.failure = error.reason
                }
            }
            changed.removeFirst()
        }
        return revisions
    }

    /// If the stored samples are too many for a query, none is known, and all are written again.
    private static func values(of stored: RuleAnswer, replacedBy unstored: WrittenSamples.Step)
        -> WrittenSamples.Step
    {
        var values = unstored
        if case .samples(let samples) = stored {
            for sample in samples where values[sample.labels] == nil {
                values[sample.labels] = RecordedSample(sample.labels, 0, sample.value).bits
            }
        }
        return values.filter { $0.value != RecordedSample.end }
    }

    private mutating func compare(
        _ found: [RecordedSample], with old: WrittenSamples.Step, at step: Timestamp,
        backlog: RecordingBacklog, _ tick: LateTick, into revisions: inout Revisions
    ) {
        var left = old
        var ended = unended.removeValue(forKey: step) ?? []
        var differing: [RecordedSample] = []
        let next = step + tick.interval
        for sample in found {
            ended.remove(sample.labels)
            let oldBits = left.removeValue(forKey: sample.streamLabels)
            if oldBits == sample.bits || backlog.waits(sample.labels, at: step) { continue }
            differing.append(sample)
            guard oldBits == nil else { continue }
            if next >= tick.time || backlog.waits(sample.labels, at: next) {
                revisions.reopened.insert(sample.labels)
            } else {
                unended[next, default: []].insert(sample.labels)
            }
        }
        for stream in left.keys where written.owns(stream) {
            var labels = stream
            labels["__name__"] = stream[InternalStream.series.label]
            if !backlog.waits(labels, at: step) { ended.insert(labels) }
        }
        let time = step.saturatingSubtract(tick.group.queryOffset)
        for var sample in differing + ended.sorted().map({ RecordedSample(endOf: $0, at: time) }) {
            // The time orders the revisions across restarts and nodes.
            sample.revision = max(1, Int(tick.time / .nanosecondsPerSecond))
            revisions.samples.append(sample)
        }
    }

    // MARK: restarts

    func write(to object: inout JSONObject) {
        guard let definition else { return }
        object.object("revision") {
            $0.int("definition", definition)
            $0.int("floor", Int(floor))
            written.write(to: &$0)
        }
    }

    mutating func restore(_ rule: JSONValue) throws(FormatError) {
        guard let json = rule["revision"] else { return }
        definition = Int(try json.required("definition", \.integer))
        floor = try json.time("floor")
        try written.restore(json)
        isRestored = true
    }
}
