import LogModel
import LogQL
import LogScan
import LokiAPI

/// Which steps of one rule lack lines, and for which series (decision 0081).
struct Coverage: Sendable {
    /// Lines that a source has not delivered yet.
    struct Debt: Sendable {
        /// Empty for any stream.
        var stream: Labels
        /// The first step whose window lacks them.
        var step: Timestamp
        var reason: String
        /// The source is always late, and the server is not the cause.
        var isLate = false
    }

    /// Sorted by their steps.
    private(set) var debts: [Debt] = []
    /// The server's own outages that the rule may still read.
    private(set) var outages: [TimeRange] = []
    /// By outage, the streams that have resumed without their lines.
    private(set) var holes: [TimeRange: [Labels]] = [:]
    /// The labels that selected streams have.
    private var streamLabels: Set<Label> = []
    /// The streams that have just delivered current lines.
    private(set) var promptStreams: [Labels] = []

    /// During an outage, a stream is prompt if it has a line of at most this age.
    private static let promptAge: Int64 = 30 * .nanosecondsPerSecond

    init() {}

    init(_ evidence: SourceEvidence, for rule: CompiledRule, _ tick: LateTick) {
        func step(after time: Timestamp) -> Timestamp {
            tick.step(from: time.saturatingAdd(tick.delay(of: rule)).saturatingAdd(1))
        }
        let backlogs = evidence.backlogs.map {
            let reason = "its lines have not arrived: \($0.reason)"
            return Debt(
                stream: $0.stream ?? Labels(), step: step(after: $0.completeUntil), reason: reason)
        }
        let late = evidence.late.map {
            let reason = "its lines arrive about \(Self.rounded($0.lateness)) late"
            return Debt(
                stream: $0.stream, step: step(after: $0.completeUntil), reason: reason, isLate: true
            )
        }
        add((backlogs + late).filter { $0.step <= tick.time })
        let oldestRead = tick.horizon.saturatingSubtract(tick.lookback(of: rule))
        outages = evidence.outages.filter { $0.end > oldestRead }
        for hole in evidence.holes where hole.time.end > oldestRead {
            holes[hole.time, default: []].append(hole.stream)
        }
    }

    private static func rounded(_ duration: Int64) -> String {
        let second = Timestamp.nanosecondsPerSecond
        let unit = duration < 120 * second ? second : 60 * second
        return DurationText.prometheus(duration / unit * unit)
    }

    /// Whether lines are missing because of the server.
    var hasBacklog: Bool { debts.contains { !$0.isLate } }

    mutating func add(_ further: [Debt]) { debts = (debts + further).sorted { $0.step < $1.step } }

    /// Stops waiting for the lines of earlier steps.
    mutating func giveUp(before step: Timestamp) {
        for index in debts.indices { debts[index].step = max(debts[index].step, step) }
    }

    /// Finds what tells the series of prompt sources from the others. After a failure more of them
    /// wait, and the rule's own query reports it.
    mutating func readStreams(of rule: CompiledRule, _ tick: LateTick) async {
        guard let oldest = debts.first?.step else { return }
        let end = tick.time.saturatingSubtract(tick.delay(of: rule))
        let read = TimeRange(first: oldest.saturatingSubtract(tick.lookback(of: rule)), last: end)
        let age = hasBacklog ? Self.promptAge : rule.shortestRange
        let recent = TimeRange(first: end.saturatingSubtract(age), last: end)
        let late = Set(debts.filter(\.isLate).map(\.stream))
        do {
            for selector in Set(rule.selectors) {
                let selected = try await tick.source.data.probe.streams(selector, read) ?? []
                streamLabels.formUnion(selected.lazy.flatMap(\.pairs))
                let current = try await tick.source.data.probe.streams(selector, recent) ?? []
                promptStreams += current.filter { !late.contains($0) }
            }
        } catch {
            // With some labels missing, a prompt stream would vouch for another source's series.
            streamLabels = []
            promptStreams = []
        }
        if !rule.readsSeries { keepStreams(with: rule.searchedLabels) }
    }

    /// A term such as `team=web` confines a rule as a selector does, if streams have that label.
    private mutating func keepStreams(with terms: [Labels]) {
        let wanted = terms.map { Labels($0.pairs.filter(streamLabels.contains)) }
        debts = debts.filter { debt in wanted.contains { feeds(debt.stream, $0) } }
        promptStreams = promptStreams.filter { stream in wanted.contains { feeds(stream, $0) } }
    }

    /// Returns the oldest debt of the sources that the series may count.
    func debt(of series: Labels) -> Debt? { debts.first { feeds($0.stream, series) } }

    func hasBacklog(of series: Labels) -> Bool {
        debts.contains { !$0.isLate && feeds($0.stream, series) }
    }

    func hasPromptSource(_ series: Labels) -> Bool { promptStreams.contains { feeds($0, series) } }

    /// A label that no stream has is a field, which the lines of any stream may have.
    private func feeds(_ stream: Labels, _ series: Labels) -> Bool {
        // Only some labels of a recorded series are known before it is written.
        if stream.has(InternalStream.series.label) { return stream.agrees(with: series) }
        return stream.pairs.isEmpty
            || series.pairs.allSatisfy { label in
                stream[label.name].map { $0 == label.value } ?? !streamLabels.contains(label)
            }
    }
}

extension Labels {
    /// Whether the labels that both have are equal.
    func agrees(with other: Labels) -> Bool {
        pairs.allSatisfy { other[$0.name] ?? $0.value == $0.value }
    }
}
