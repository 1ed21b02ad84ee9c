import LogModel
import LogQL

/// The samples that a recording rule has not written yet. Remote write needs each series in order
/// and cannot correct a sample, so a series waits from its first undecided step on.
struct RecordingBacklog: Sendable {
    /// A series' first unwritten step is the earliest of those whose labels agree with its own.
    typealias Cursors = [Labels: Timestamp]

    /// Further past samples wait for the next evaluation.
    private static let samplesMax = 50_000
    /// With more, all series wait together.
    private static let cursorsMax = 200

    var cursors = Cursors()
    /// Whether the last attempt could not read its first step.
    private var hasFailed = false
    /// Why the last attempt has left past steps without samples.
    private(set) var failure: String?

    func waits(_ series: Labels) -> Bool { cursors.keys.contains(where: series.agrees) }

    func waits(_ series: Labels, at step: Timestamp) -> Bool {
        Self.first(series, in: cursors) <= step
    }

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
        let isWaiting = !cursors.isEmpty || !tick.coverage.debts.isEmpty
        guard isWaiting, let metric = run.compiled.metric else { return [] }
        let names = Set(open.union(present.map(\.labels)).flatMap { $0.pairs.map(\.name) })
        var owed = Self.cursors(
            of: tick.coverage, by: names.subtracting(run.rule.labels.map(\.name)))
        let steps = decidedSteps(owed, tick)
        let losses =
            steps.isEmpty
            ? [] : await Loss.measured(by: run.compiled, series: [], from: steps[0], tick)
        let results = PastResults(
            metric, from: steps.first ?? tick.time, to: (steps.last ?? tick.time) + 1, tick)
        var samples: [RecordedSample] = []
        for step in steps where !losses.contains(where: { $0.leavesGap(at: step, tick) }) {
            let time = step.saturatingSubtract(tick.group.queryOffset)
            let answer = await results.result(at: step)
            if answer.unavailability != nil || samples.count >= Self.samplesMax {
                failure = answer.unavailability ?? failure
                // A step that stays unreadable must not hold back the present forever.
                if !samples.isEmpty || !exchange(&hasFailed, with: true) { owed[Labels()] = step }
                break
            }
            hasFailed = false
            // As in a live evaluation, a step at which the rule fails has no samples.
            let recorded: [RecordedSample]
            do {
                recorded = try run.samples(of: answer, at: time, limit: tick.group.limit)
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
