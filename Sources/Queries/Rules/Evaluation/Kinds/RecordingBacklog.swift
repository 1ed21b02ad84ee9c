import LogModel
import LogQL

/// The samples that a recording rule has not written yet. A sample cannot be corrected, and remote
/// write needs each series in order, so a series waits from its first undecided step on.
struct RecordingBacklog: Sendable {
    /// A series' first unwritten step is the earliest of those whose labels agree with its own.
    typealias Cursors = [Labels: Timestamp]

    /// Further past samples wait for the next evaluation.
    private static let samplesMax = 50_000
    /// With more, all series wait together.
    private static let cursorsMax = 200
    private static let rangeStepsMax = 60

    var cursors = Cursors()
    /// Whether the last attempt could not read its first step.
    private var hasFailed = false
    /// Why the last attempt has left past steps without samples.
    private(set) var failure: String?

    func waits(_ series: Labels) -> Bool { cursors.keys.contains(where: series.agrees) }

    /// Makes all series wait from this step on.
    mutating func postpone(from step: Timestamp) {
        cursors[Labels()] = min(cursors[Labels()] ?? step, step)
    }

    /// Returns the samples and end markers of the past steps that are decided now, oldest first.
    ///
    /// - Parameters:
    ///   - present: the samples of the current step.
    ///   - open: the series that have not ended.
    mutating func release(
        _ run: RecordingRule, present: [RecordedSample], open: inout Set<Labels>, _ tick: LateTick
    ) async -> [RecordedSample] {
        failure = nil
        guard !cursors.isEmpty || tick.coverage.hasBacklog, let metric = run.compiled.metric else {
            return []
        }
        let names = Set(open.union(present.map(\.labels)).flatMap { $0.pairs.map(\.name) })
        var owed = Self.cursors(
            of: tick.coverage, by: names.subtracting(run.rule.labels.map(\.name)))
        let steps = decidedSteps(owed, tick)
        let losses =
            steps.isEmpty
            ? [] : await Loss.measured(by: run.compiled, series: [], from: steps[0], tick)
        let offset = tick.group.queryOffset
        let end = (steps.last ?? tick.time).saturatingSubtract(offset)
        let results = StepResults(
            step: tick.interval, end: end, stepsMax: Self.rangeStepsMax,
            query: tick.source.data.range)
        var samples: [RecordedSample] = []
        for step in steps {
            let time = step.saturatingSubtract(offset)
            let isLost = losses.contains {
                $0.steps.contains(step) && time < $0.outage.end && $0.affects(Labels())
            }
            if isLost { continue }
            let answer = await results.result(metric, at: time)
            if results.failure != nil || samples.count >= Self.samplesMax {
                failure = results.failure.map { "\($0)" } ?? failure
                // A step that stays unreadable must not hold back the present forever.
                if !samples.isEmpty || !exchange(&hasFailed, with: true) { owed[Labels()] = step }
                break
            }
            hasFailed = false
            // As in a live evaluation, a step at which the rule fails has no samples.
            guard case .samples(let found) = answer else {
                failure = "the query has failed"
                continue
            }
            let recorded: [RecordedSample]
            do {
                recorded = try run.samples(of: found, at: time, limit: tick.group.limit)
            } catch {
                failure = error.reason
                continue
            }
            samples += Self.write(recorded, at: time, open: &open) { [cursors, owed] in
                Self.first($0, in: cursors) <= step && step < Self.first($0, in: owed)
            }
        }
        postpone(from: tick.time)
        cursors = Self.later(cursors, owed)
        return samples
    }

    private static func write(
        _ found: [RecordedSample], at time: Timestamp, open: inout Set<Labels>,
        isDue: (Labels) -> Bool
    ) -> [RecordedSample] {
        let samples = found.filter { isDue($0.labels) }
        let ended = open.subtracting(found.map(\.labels)).filter(isDue)
        open.subtract(ended)
        open.formUnion(samples.map(\.labels))
        return samples + ended.sorted().map { RecordedSample(endOf: $0, at: time) }
    }

    private static func cursors(of coverage: Coverage, by names: Set<String>) -> Cursors {
        let pairs = coverage.debts.map { debt in
            (Labels(debt.stream.pairs.filter { names.contains($0.name) }), debt.step)
        }
        let cursors = Cursors(pairs, uniquingKeysWith: min)
        return cursors.count > cursorsMax ? [Labels(): coverage.debts[0].step] : cursors
    }

    /// Returns the past steps that some series may write now.
    private func decidedSteps(_ owed: Cursors, _ tick: LateTick) -> [Timestamp] {
        var steps: Set<Timestamp> = []
        for (labels, first) in cursors {
            let blocking = owed.filter { $0.key.pairs.allSatisfy(labels.pairs.contains) }
            let end = blocking.values.min() ?? tick.time
            steps.formUnion(stride(from: tick.step(from: first), to: end, by: Int(tick.interval)))
        }
        return steps.sorted()
    }

    private static func first(_ series: Labels, in cursors: Cursors) -> Timestamp {
        cursors.lazy.filter { $0.key.agrees(with: series) }.map(\.value).min() ?? .max
    }

    /// Returns cursors that give each series the later of its two steps.
    private static func later(_ written: Cursors, _ owed: Cursors) -> Cursors {
        var joined = Cursors()
        for (old, oldStep) in written {
            for (new, newStep) in owed where new.agrees(with: old) {
                let labels = Labels(old.pairs + new.pairs.filter { !old.has($0.name) })
                joined[labels] = min(joined[labels] ?? .max, max(oldStep, newStep))
            }
        }
        return joined
    }
}
