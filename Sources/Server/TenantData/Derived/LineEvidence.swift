import LogEngine
import LogModel
import LogQL
import LogScan
import Rules

/// Decides which labels of a rule's results a request erases, by running the rule's pipeline on
/// the request's lines, and on the remaining ones that may supply the same values (decision 0114).
/// Blocks.
struct LineEvidence {
    struct Verdict {
        var erased: [Label]
        /// The result's other labels that come from lines.
        var others: [Label]
        /// Earlier results cannot come from the request's lines.
        var start: Timestamp
    }

    let erasures: [ErasedText]
    /// Nil unless the request is a redaction by pattern.
    let pattern: MatchedLabels?
    /// The request's stream selector.
    let matchers: [Matcher]
    /// The values of stream labels that stay in the logs, and so in results.
    let keptValues: Set<String>
    let stored: any LogSnapshot
    let own: OwnLines
    /// The times of the request's stored lines; nil if there are none.
    let span: TimeRange?
    /// The lines that stay after the request. They are masked only once a filter has selected them.
    let remaining: any LogSnapshot
    let masks: PendingMasks
    /// A line that remains in this range keeps its result.
    let time: TimeRange

    /// Returns the verdicts of the results that are erased. Both are by the name of their rules.
    func verdicts(
        on results: [String: Set<Labels>], of rules: [CompiledRule], isStopping: () -> Bool
    ) throws -> [String: [Labels: Verdict]] {
        var all: [RuleEvidence] = []
        for (name, results) in results {
            try Budget.check()
            let named = rules.filter { $0.rule.name == name }
            let evidence = try RuleEvidence(name, on: results, of: named, self)
            if !evidence.results.isEmpty { all.append(evidence) }
        }
        try readOwnLines(into: &all, isStopping: isStopping)
        var verdicts: [String: [Labels: Verdict]] = [:]
        for index in all.indices {
            let found = try confirmedVerdicts(&all[index], isStopping: isStopping)
            verdicts[all[index].name] = found
        }
        return verdicts
    }

    /// Reads them once for all rules.
    private func readOwnLines(into all: inout [RuleEvidence], isStopping: () -> Bool) throws {
        guard let span else { return }
        let streams = try stored.streams(matching: try LabelMatching(matchers), in: span)
        let reading = all.indices.filter { streams.contains(where: all[$0].mayHaveResult) }
        if reading.isEmpty { return }
        try own.forEachPart(in: stored, within: span, isStopping: isStopping) { entries in
            for index in reading { try all[index].addOwn(entries) }
            return true
        }
    }

    /// Searches for a remaining line with each label that would be erased.
    private func confirmedVerdicts(_ evidence: inout RuleEvidence, isStopping: () -> Bool) throws
        -> [Labels: Verdict]
    {
        let names = evidence.names
        var searched = Set<Label>()
        var unread = Set(evidence.queries.indices)
        while true {
            let verdicts = evidence.verdicts(on: evidence.results)
            // A label that a rule has written goes with those of the lines.
            let deciding = verdicts.values.flatMap { verdict -> [Label] in
                let ofLines = verdict.erased.filter { names.contains($0.name) }
                return ofLines.isEmpty ? verdict.erased : ofLines
            }
            let open = Set(deciding).subtracting(searched)
            guard !unread.isEmpty, let name = open.map(\.name).min() else { return verdicts }
            let labels = open.filter { $0.name == name }
            let doubtful = verdicts.filter { !labels.isDisjoint(with: $0.value.erased) }.map(\.key)
            let isSupplied = try search(
                for: Set(labels.map(\.value)), of: name, in: doubtful, &evidence, unread: &unread,
                isStopping: isStopping)
            if !isSupplied { searched.formUnion(labels) }
        }
    }

    /// Returns true as soon as none of the results loses the label, and false after the last line.
    ///
    /// - Parameter unread: the queries that have lines which no search has read.
    private func search(
        for values: Set<String>, of name: String, in results: [Labels],
        _ evidence: inout RuleEvidence, unread: inout Set<Int>, isStopping: () -> Bool
    ) throws -> Bool {
        let whole = TimeRange(start: time.start.saturatingSubtract(evidence.reach), end: time.end)
        for (index, query) in evidence.queries.enumerated() where unread.contains(index) {
            var selections = [query.allLines]
            if evidence.names.contains(name) {
                selections = try query.lines(supplying: values, to: name) { word in
                    erasures.contains { $0.masked(word) != word }
                }
            }
            for selection in selections {
                var (partCount, isSupplied) = (0, false)
                let filter = try Tombstone(selection, time: whole)
                try filter.forEachPart(in: remaining, within: whole, isStopping: isStopping) {
                    var entries = $0
                    try masks.apply(to: &entries)
                    try evidence.addRemaining(entries, ofQuery: index)
                    partCount += 1
                    // Deciding costs as much as there are results, so the intervals double.
                    guard partCount.nonzeroBitCount == 1 else { return true }
                    isSupplied = !evidence.erases(name, in: results)
                    return !isSupplied
                }
                if isSupplied || !evidence.erases(name, in: results) { return true }
            }
            if selections == [query.allLines] { unread.remove(index) }
        }
        return false
    }
}
