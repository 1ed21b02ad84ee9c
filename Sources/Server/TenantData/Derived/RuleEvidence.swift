import LogModel
import LogQL
import Rules

/// What the lines that were read so far show about the results of the rules with one name.
struct RuleEvidence {
    /// The labels of a result that have what the request names.
    private struct Named {
        var all: [Label] = []
        /// Those that count even if the request's lines are not known to supply the result.
        var evident: [Label] = []
    }

    /// A shorter value is in another label by chance.
    private static let copyBytesMin = 4

    let name: String
    /// The results that have a label to lose.
    let results: [Labels]
    private let rules: [CompiledRule]
    private let named: [Labels: Named]
    /// The labels that selectors spell out.
    private let fixed: Set<Label>
    /// That of the request.
    private let start: Timestamp
    private var pipelines: [SuppliedLabels.Pipeline]
    /// What the request's lines supply.
    private var before: SuppliedLabels
    /// What the remaining lines supply.
    private var after: SuppliedLabels

    init(_ name: String, on all: Set<Labels>, of rules: [CompiledRule], _ request: LineEvidence)
        throws
    {
        let queries = rules.flatMap(\.labelQueries)
        let selectors = queries.flatMap(\.matchers) + request.matchers
        let fixed = Set(
            selectors.filter { $0.operation == .equal }.map { Label($0.name, $0.value) })
        let written = Set(rules.flatMap(\.rule.labels).map(\.name))
        let names = Set(all.flatMap(\.pairs).map(\.name)).subtracting(written).filter {
            !TextMask.isOwnLabel($0)
        }
        var named: [Labels: Named] = [:]
        for result in all {
            let labels = Self.namedLabels(in: result, of: rules, request)
            let mayVanish = result.pairs.contains {
                names.contains($0.name) && Self.mayVanish($0, besides: fixed)
            }
            if mayVanish || !labels.all.isEmpty { named[result] = labels }
        }
        let supplied = SuppliedLabels(names: names.sorted(), of: Set(named.keys))
        let needed = names.isEmpty || named.isEmpty ? [] : LabelQuery.all(queries)
        self.name = name
        self.rules = rules
        self.named = named
        self.fixed = fixed
        results = Array(named.keys)
        start = request.time.start
        before = supplied
        after = supplied
        pipelines = try needed.map { try supplied.pipeline(for: $0) }
    }

    /// The labels that may come from lines.
    var names: [String] { before.names }
    var queries: [LabelQuery] { pipelines.map(\.query) }
    var reach: Int64 { rules.map(\.reach).max() ?? 0 }

    func mayHaveResult(of stream: Labels) -> Bool {
        pipelines.contains { before.mayHaveResult(of: stream, in: $0) }
    }

    mutating func addOwn(_ entries: PushedEntries) throws {
        for index in pipelines.indices { try before.add(entries, through: &pipelines[index]) }
    }

    mutating func addRemaining(_ entries: PushedEntries, ofQuery index: Int) throws {
        try after.add(entries, through: &pipelines[index])
    }

    func erases(_ name: String, in results: [Labels]) -> Bool {
        verdicts(on: results).values.contains { $0.erased.contains { $0.name == name } }
    }

    /// Returns the verdicts that hold unless further lines remain.
    func verdicts(on results: [Labels]) -> [Labels: LineEvidence.Verdict] {
        let staying = after.pairs
        let namesInLines = Set(before.pairs.union(staying).map(\.name))
        let shapes = Dictionary(grouping: results) { result in
            namesInLines.intersection(result.pairs.map(\.name))
        }
        var verdicts: [Labels: LineEvidence.Verdict] = [:]
        for (names, results) in shapes {
            let (supplied, kept) = (before.firstTimes(of: names), after.firstTimes(of: names))
            for result in results {
                let own = result.pairs.filter { names.contains($0.name) }
                let isKept = kept[Labels(own)] != nil
                let first = isKept ? nil : supplied[Labels(own)]
                let labels = named[result] ?? Named()
                var erased = first == nil ? labels.evident : labels.all
                if isKept && erased.contains(where: own.contains) { continue }
                let since = erased.isEmpty ? first ?? start : start
                if first != nil {
                    erased += own.filter {
                        !staying.contains($0) && Self.mayVanish($0, besides: fixed)
                    }
                }
                if erased.isEmpty { continue }
                erased += result.pairs.filter { label in
                    !names.contains(label.name) && Self.isCopy(label, of: erased, by: rules)
                }
                verdicts[result] = LineEvidence.Verdict(
                    erased: Set(erased).sorted(), others: own.filter { !erased.contains($0) },
                    start: since)
            }
        }
        return verdicts
    }

    /// Returns whether a label is erased with its last line, although the request does not name it.
    private static func mayVanish(_ label: Label, besides fixed: Set<Label>) -> Bool {
        !fixed.contains(label) && label.name != ErrorLabel.service
    }

    private static func namedLabels(
        in result: Labels, of rules: [CompiledRule], _ request: LineEvidence
    ) -> Named {
        let matched = (request.pattern?.labels(of: result, rules) ?? []).filter {
            !request.keptValues.contains($0.value)
        }
        var named = Named(all: matched, evident: matched)
        for erasure in request.erasures {
            let labels = erasure.namedLabels(in: result, of: rules.first).filter {
                !request.keptValues.contains($0.value)
            }
            if labels.isEmpty { continue }
            named.all += labels
            if erasure.isEvident(for: result, of: rules) { named.evident += labels }
        }
        return named
    }

    /// A rule's template may have repeated a value in another label, or a part of it.
    private static func isCopy(_ label: Label, of erased: [Label], by rules: [CompiledRule]) -> Bool
    {
        if TextMask.isOwnLabel(label.name) { return false }
        let templates = rules.flatMap(\.rule.labels).filter { $0.name == label.name }.map(\.value)
        let mayBeCut =
            label.value.utf8.count >= copyBytesMin && !templates.isEmpty
            && templates.allSatisfy { $0.contains("{{") && !$0.contains(label.value) }
        return erased.contains {
            $0.value.utf8.count >= copyBytesMin && label.value.contains($0.value)
                || mayBeCut && $0.value.contains(label.value)
        }
    }
}
