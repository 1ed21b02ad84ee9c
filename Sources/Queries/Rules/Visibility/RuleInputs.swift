import LogModel
import LogQL
import LokiAPI

/// All that a rule reads. It gives each result of the rule its ``ResultSource``.
public struct RuleInputs: Sendable {
    let inputs: [RuleInput]
    /// Whether it may read any stream: it has no metric query, or a template calls `query`.
    let isUnbounded: Bool
    private let kind: Rule.Kind
    private let name: String
    /// The names of the rule's labels, and those of its labels that are no templates.
    private let labelNames: [String]
    private let fixedLabels: [Label]

    /// - Parameter rule: with the labels of its group.
    init(_ rule: Rule, query: Query) {
        let templates = rule.kind == .alert ? rule.labels + rule.annotations : []
        if case .metric(let metric) = query {
            inputs = RuleInput.all(of: metric)
            isUnbounded = templates.contains { Self.mayRunQuery($0.value) }
        } else {
            inputs = []
            isUnbounded = true
        }
        kind = rule.kind
        name = rule.name
        labelNames = rule.labels.map(\.name)
        fixedLabels = rule.labels.filter { rule.kind == .record || !$0.value.contains("{{") }
    }

    /// Whether it reads no stream, as a watchdog does.
    public var isEmpty: Bool { inputs.isEmpty && !isUnbounded }

    /// Whether it reads recorded series or alert history.
    var readsResults: Bool { inputs.contains(where: \.readsResults) }

    /// The streams that all its selectors match.
    public var wholeSource: ResultSource {
        isUnbounded ? .everything : source(of: Labels(), inputs.map { $0.sharing(.empty) })
    }

    /// The source of a self-alert about the rule, which may quote anything that the rule has read.
    var failureSource: ResultSource { readsResults ? .everything : wholeSource }

    /// Returns the source of one series of the query, as far as the text of the rule shows it.
    func source(of series: Labels) -> ResultSource {
        var source = source(of: series, inputs)
        source.isChecked = false
        return source
    }

    /// Returns the source of a series, given that of each input.
    func source(of series: Labels, joining sources: [ResultSource]) -> ResultSource {
        if isUnbounded { return .everything }
        // Nothing is hidden in a rule without selectors, so its labels say whose it is.
        if isEmpty { return .streams(having: Labels(series.pairs + fixedLabels)) }
        var all = ResultSource(parts: [], age: sources.map(\.age).max() ?? 0)
        for part in sources.flatMap(\.parts) where !all.parts.contains(part) {
            all.parts.append(part)
        }
        if all.parts.allSatisfy(\.isEmpty) {
            // The series is a constant, as in `… or vector(0)`, and belongs to the whole rule.
            all.parts = all.parts.map { ResultSource.Part(matchers: $0.matchers) }
        }
        all.parts.removeAll(where: \.isEmpty)
        return all
    }

    private func source(of series: Labels, _ inputs: [RuleInput]) -> ResultSource {
        let sources = inputs.map { ResultSource(parts: [$0.part(for: series)], age: $0.age) }
        return source(of: series, joining: sources)
    }

    /// The inputs, for a result whose labels the rule has already overwritten.
    var inputsOfStoredResults: [RuleInput] {
        inputs.map { $0.sharing(.allBut(Set(labelNames + ["alertname"]))) }
    }

    /// Whether the rule may have written a stream of series or of history.
    func mayProduce(_ stream: Labels) -> Bool {
        let label = (kind == .alert ? InternalStream.alertHistory : .series).label
        guard stream[label] == name, InternalStream(stream)?.label == label else { return false }
        let ownLabels = fixedLabels.filter { !["alertname", "__name__"].contains($0.name) }
        guard ownLabels.allSatisfy({ stream[$0.name] ?? "" == $0.value }) else { return false }
        return inputs.isEmpty || !inputsOfStoredResults.allSatisfy { $0.part(for: stream).isEmpty }
    }

    /// Returns the source of a stream that was stored without one, if this rule may have written
    /// it. Its labels count as stream labels unless the rule parses lines.
    public func presumedSource(of stream: Labels) -> ResultSource? {
        guard mayProduce(stream) else { return nil }
        let sources = inputsOfStoredResults.map { input in
            var part = input.part(for: stream)
            if !input.log.stages.contains(where: \.extractsFields) { part.unconfirmed = [] }
            return ResultSource(parts: [part], age: input.age)
        }
        return source(of: stream, joining: sources)
    }

    /// Whether a template may call the function `query`, whose text is known only when it runs. It
    /// errs towards true.
    private static func mayRunQuery(_ template: String) -> Bool {
        let bytes = Array(template.utf8)
        guard let action = bytes.firstRange(of: "{{".utf8) else { return false }
        func isLetter(_ byte: UInt8) -> Bool {
            (UInt8(ascii: "a")...UInt8(ascii: "z")).contains(byte | 0x20)
        }
        return bytes[action.lowerBound...].ranges(of: "query".utf8).contains { word in
            let before = bytes[word.lowerBound - 1]
            let after = bytes[word.upperBound...].first ?? 0
            // A field, a variable, a part of a longer name, or a parameter of a URL.
            let continuesName = ".$_".utf8.contains(before) || isLetter(before)
            return !(continuesName || "=_".utf8.contains(after) || isLetter(after))
        }
    }
}

extension RuleGroup {
    /// Returns how far before the present a rule is evaluated. After downtime, late evaluation goes
    /// back twice as far as otherwise.
    func delay(of rule: Rule) -> Int64 {
        guard maxLateness > 0 else { return queryOffset }
        return queryOffset.saturatingAdd(maxLateness.saturatingMultiply(by: 2))
            .saturatingAdd(rule.pendingTime)
    }
}

extension ReadGrant {
    /// Whether everything that the rules of a group can read is readable. Only then may its holder
    /// read and change the group's definition.
    public func covers(_ run: GroupRun) -> Bool {
        let reading = run.withPausedRules.rules.map(\.compiled).filter { !$0.inputs.isEmpty }
        // A group such as a watchdog belongs to no stream, and so to those who have all.
        return !reading.isEmpty && reading.allSatisfy { covers($0, in: run.group) }
    }

    func covers(_ rule: CompiledRule, in group: RuleGroup) -> Bool {
        var source = rule.inputs.wholeSource
        source.age = source.age.saturatingAdd(group.delay(of: rule.rule))
        return covers(source)
    }
}

extension Stage {
    fileprivate var extractsFields: Bool {
        switch self {
        case .json, .logfmt, .regexp, .pattern, .unpack, .autoparse: true
        default: false
        }
    }
}
