import LogModel
import LogQL
import LogScan
import LokiAPI

/// Completes the sources of one evaluation's results with what only the stored streams show.
///
/// A group label narrows a source only if no stream that lacks the label has a field or metadata
/// of that name and value. A rule over stored results inherits their sources. Whatever cannot be
/// checked leaves the wider source, so a failure hides a result and never reveals one.
public struct SourceCheck: Sendable {
    /// What is known about one input of a rule.
    private enum Finding {
        /// By checked name, the values that lines without that stream label have too.
        case fields([String: Set<String>])
        /// The sources of the stored results that it reads, by their shared labels and together.
        case inherited([Labels: ResultSource], all: ResultSource)
    }

    private let data: RuleData
    private let evaluation: RuleEvaluation
    private let onFailure: @Sendable (_ reason: String) -> Void

    public init(
        _ data: RuleData, _ evaluation: RuleEvaluation,
        onFailure: @escaping @Sendable (_ reason: String) -> Void
    ) {
        self.onFailure = onFailure
        self.data = data
        self.evaluation = evaluation
    }

    /// Sets the sources of the alerts that were just evaluated, and of the samples to be stored.
    public func complete(
        _ run: inout GroupRun, samples: inout [RecordedSample], at time: Timestamp
    ) async {
        let group = run.group
        let byName = Dictionary(grouping: samples.indices) { samples[$0].labels["__name__"] }
        for (number, rule) in run.rules.map(\.compiled).enumerated() {
            let alerts = run.rules[number].alerts.filter { $0.source?.isChecked == false }
            let results = alerts.map {
                ($0.series, ($0.valueAt ?? time).saturatingSubtract(group.queryOffset))
            }
            let ofAlerts = await sources(of: results, rule.inputs.inputs, rule, in: group)
            for (alert, source) in zip(alerts, ofAlerts) {
                run.rules[number].kind.book.update(alert.labels) { $0.source = source }
            }

            guard let name = run.rules[number].recordedName, !group.isRemoteWriteOnly else {
                continue
            }
            let own = (byName[name] ?? []).filter {
                !samples[$0].isEnd && rule.inputs.mayProduce(samples[$0].streamLabels)
            }
            let recorded = own.map { (samples[$0].labels, samples[$0].time) }
            let inputs = rule.inputs.inputsOfStoredResults
            for (index, source) in zip(own, await sources(of: recorded, inputs, rule, in: group)) {
                // Several rules of one name may have written it.
                samples[index].source =
                    samples[index].source.map { .union([$0, source]) } ?? source
            }
        }
    }

    /// - Parameter results: each with the time of its query.
    private func sources(
        of results: [(series: Labels, time: Timestamp)], _ inputs: [RuleInput],
        _ rule: CompiledRule, in group: RuleGroup
    ) async -> [ResultSource] {
        guard let first = results.map(\.time).min(), let last = results.map(\.time).max() else {
            return []
        }
        if rule.inputs.isUnbounded { return results.map { _ in .everything } }
        let reach = inputs.map { $0.range.saturatingAdd($0.offset) }.max() ?? 0
        let lead = min(inputs.map(\.offset).min() ?? 0, 0)
        let read = TimeRange(
            first: first.saturatingSubtract(reach), last: last.saturatingSubtract(lead))
        var findings: [Finding] = []
        var listings: [[Matcher]: [Labels]?] = [:]
        for input in inputs {
            if input.readsResults {
                findings.append(await inheritedSources(of: input, in: read))
                continue
            }
            let names = Set(results.flatMap { input.part(for: $0.series).unconfirmed })
            if !names.isEmpty && listings[input.log.matchers] == nil {
                listings[input.log.matchers] = .some(await streams(of: input, in: read))
            }
            var fields: [String: Set<String>] = [:]
            for name in names.sorted() {
                fields[name] = await fieldValues(
                    of: name, in: input, among: listings[input.log.matchers] ?? nil,
                    from: first, to: last)
            }
            findings.append(.fields(fields))
        }
        return results.map { series, _ in
            let sources = zip(inputs, findings).map { Self.source(of: series, in: $0, $1) }
            var source = rule.inputs.source(of: series, joining: sources)
            source.age = source.age.saturatingAdd(group.delay(of: rule.rule))
            return source
        }
    }

    private static func source(of series: Labels, in input: RuleInput, _ finding: Finding)
        -> ResultSource
    {
        var part = input.part(for: series)
        switch finding {
        case .fields(let fields):
            part.unconfirmed = part.unconfirmed.filter {
                fields[$0]?.contains(series[$0] ?? "") ?? true
            }
        case .inherited(let sources, let all):
            if part.isEmpty || all.parts.isEmpty { break }
            var source = sources[input.shared.filter(series)] ?? all
            source.age = source.age.saturatingAdd(input.age)
            return source
        }
        return ResultSource(parts: [part], age: input.age)
    }

    /// Returns nil if the streams cannot be listed. A query then decides.
    private func streams(of input: RuleInput, in time: TimeRange) async -> [Labels]? {
        do { return try await data.probe.streams(input.log.matchers, time) } catch { return nil }
    }

    /// Returns the values that a name has in the input's lines whose streams lack it; nil if any
    /// value may be one.
    private func fieldValues(
        of name: String, in input: RuleInput, among streams: [Labels]?, from first: Timestamp,
        to last: Timestamp
    ) async -> Set<String>? {
        if let streams {
            let labelled = streams.count { $0.has(name) }
            if labelled == streams.count { return [] }
            if labelled == 0 { return nil }
        }
        var log = input.log.withoutSort
        log.matchers.append(Matcher(name, .equal, ""))
        log.stages.append(.labelFilter(.string(Matcher(name, .notEqual, ""))))
        log.stages.append(
            .drop(["__error__", "__error_details__"].map { LabelSelection(name: $0) }))
        let count = RangeAggregation(
            operation: .countOverTime, log: log,
            range: input.range.saturatingAdd(last.saturatingSubtract(first)), offset: input.offset)
        let sum = VectorAggregation(
            operation: .sum, grouping: Grouping(without: false, labels: [name]),
            inner: .range(count))
        switch await evaluation.query(.vector(sum), last) {
        case .samples(let found): return Set(found.compactMap { $0.labels[name] })
        case .failed(let reason), .unavailable(let reason):
            onFailure("cannot tell the label \(name) from a field: \(reason)")
            return nil
        }
    }

    private func inheritedSources(of input: RuleInput, in time: TimeRange) async -> Finding {
        guard let stored = await data.resultSources(input.log.matchers, time) else {
            onFailure("cannot read the sources of the series or history that a rule selects")
            return .inherited([:], all: .everything)
        }
        func union(_ streams: [Labels]) -> ResultSource {
            .union(streams.flatMap { stored[$0] ?? [] })
        }
        let streams = stored.keys.sorted()
        let groups = Dictionary(grouping: streams, by: input.shared.filter)
        // A stream that lacks a shared label may supply it as a field, and so affect any result.
        let isMixed = Set(groups.keys.map { $0.pairs.map(\.name) }).count > 1
        let areApart = !(isMixed && input.mayReadFields)
        return .inherited(areApart ? groups.mapValues(union) : [:], all: union(streams))
    }
}

extension RuleInput {
    /// Whether its lines can have fields with the names of labels. A sample has only its value.
    fileprivate var mayReadFields: Bool {
        InternalStream.selected(by: log.matchers) != [.series]
            || log.stages.contains { if case .lineFormat = $0 { true } else { false } }
    }
}
