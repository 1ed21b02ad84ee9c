import LogEngine
import LogModel
import LogQL
import LogScan
import LogSnapshots
import Rules

/// Decides which labels of a rule's results a request erases, by running the rule's pipeline on
/// the lines with and without the request (decision 0114). Blocks.
struct LineEvidence {
    struct Verdict {
        var erased: [Label]
        /// The result's other labels that come from lines.
        var others: [Label]
        /// Earlier results cannot come from the request's lines.
        var start: Timestamp
    }

    /// A shorter value is in another label by chance.
    private static let copyBytesMin = 4

    let erasures: [ErasedText]
    /// The request's stream selector.
    let matchers: [Matcher]
    /// The values of stream labels that stay in the logs, and so in results.
    let keptValues: Set<String>
    let stored: any LogSnapshot
    /// The times of the request's stored lines; nil if there are none.
    let span: TimeRange?
    /// The lines as they will be after the request.
    let remaining: any LogSnapshot
    /// A line that remains in this range keeps its result.
    let time: TimeRange

    /// Returns the verdicts of the results that are erased.
    ///
    /// - Parameter rules: those with the results' name.
    func verdicts(on results: Set<Labels>, of rules: [CompiledRule], isStopping: () -> Bool) throws
        -> [Labels: Verdict]
    {
        let written = Set(rules.flatMap(\.rule.labels).map(\.name))
        let names = Set(results.flatMap(\.pairs).map(\.name)).subtracting(written)
        var before = SuppliedLabels(
            names: names.filter { !TextMask.isOwnLabel($0) }.sorted(), of: results)
        var after = before
        let queries = before.names.isEmpty ? [] : rules.flatMap(\.labelQueries)
        if let span {
            for query in queries {
                let own = LogQuery(matchers: query.matchers + matchers, stages: query.stages)
                try before.read(own, in: stored, time: span, isStopping: isStopping)
                try after.read(own, in: remaining, time: span, isStopping: isStopping)
            }
        }
        // Most rules lose no result, which the request's own streams and times already show.
        if verdicts(on: results, of: rules, before, after).isEmpty { return [:] }
        let reach = rules.map(\.reach).max() ?? 0
        let whole = TimeRange(start: time.start.saturatingSubtract(reach), end: time.end)
        for query in queries {
            try after.read(query, in: remaining, time: whole, isStopping: isStopping)
        }
        return verdicts(on: results, of: rules, before, after)
    }

    private func verdicts(
        on results: Set<Labels>, of rules: [CompiledRule], _ before: SuppliedLabels,
        _ after: SuppliedLabels
    ) -> [Labels: Verdict] {
        let staying = after.pairs
        let namesInLines = Set(before.pairs.union(staying).map(\.name))
        let selectors = rules.flatMap(\.labelQueries).flatMap(\.matchers) + matchers
        let fixed = Set(
            selectors.filter { $0.operation == .equal }.map { Label($0.name, $0.value) })
        let shapes = Dictionary(grouping: results) { result in
            namesInLines.intersection(result.pairs.map(\.name))
        }
        var verdicts: [Labels: Verdict] = [:]
        for (names, results) in shapes {
            let (supplied, kept) = (before.firstTimes(of: names), after.firstTimes(of: names))
            for result in results {
                let own = result.pairs.filter { names.contains($0.name) }
                let isKept = kept[Labels(own)] != nil
                let first = isKept ? nil : supplied[Labels(own)]
                var erased = namedLabels(in: result, of: rules, isOfItsLines: first != nil)
                if isKept && erased.contains(where: own.contains) { continue }
                let start = erased.isEmpty ? first ?? time.start : time.start
                if first != nil {
                    erased += own.filter { label in
                        !staying.contains(label) && !fixed.contains(label)
                            && label.name != ErrorLabel.service
                    }
                }
                if erased.isEmpty { continue }
                erased += result.pairs.filter { label in
                    !names.contains(label.name) && Self.isCopy(label, of: erased, by: rules)
                }
                verdicts[result] = Verdict(
                    erased: Set(erased).sorted(), others: own.filter { !erased.contains($0) },
                    start: start)
            }
        }
        return verdicts
    }

    /// - Parameter isOfItsLines: the request's lines are known to supply the result.
    private func namedLabels(in result: Labels, of rules: [CompiledRule], isOfItsLines: Bool)
        -> [Label]
    {
        let evident = erasures.filter { isOfItsLines || $0.isEvident(for: result, of: rules) }
        let named = evident.flatMap { $0.namedLabels(in: result, of: rules.first) }
        return named.filter { !keptValues.contains($0.value) }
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
