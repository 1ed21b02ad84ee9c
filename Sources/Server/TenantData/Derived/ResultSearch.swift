import LineRules
import LogCatalog
import LogEngine
import LogModel
import LogQL
import LogScan
import LokiAPI
import Rules
import ServerConfig

/// Finds the series, alerts and history that a request erases, and returns the delete requests
/// that remove them. Blocks.
struct ResultSearch {
    /// A stored stream, or a result in the state of rules.
    struct Candidate: Hashable {
        var part: InternalTenant
        /// The name of the series or alert.
        var name: String
        var labels: Labels

        var ruleName: String { labels["alertname"] ?? name }
    }

    struct Request: Hashable {
        var part: InternalTenant
        var query: String
        var start: Timestamp
        var finding: DeleteRecord.Finding?
    }

    /// The results that one request selects by the values of one label.
    private struct Shape: Hashable {
        var part: InternalTenant
        var matchers: [Matcher]
        var label: String
        var isNamed: Bool
    }

    /// Keeps the regular expression of one query small.
    private static let valuesPerQuery = 200

    let evidence: LineEvidence
    let rules: [CompiledRule]

    private var erasures: [ErasedText] { evidence.erasures }

    func requests(for candidates: Set<Candidate>, isStopping: () -> Bool) throws -> Set<Request> {
        var requests = Set<Request>()
        var undecided: [String: [Candidate]] = [:]
        for (name, all) in Dictionary(grouping: candidates, by: \.ruleName) {
            try Budget.check()
            let rule = rules.first(named: name)
            for candidate in all {
                if let request = request(forStreamOf: candidate, rule) {
                    requests.insert(request)
                } else {
                    undecided[name, default: []].append(candidate)
                }
            }
        }
        let verdicts = try evidence.verdicts(
            on: undecided.mapValues { Set($0.map(\.labels)) }, of: rules, isStopping: isStopping)
        for (name, others) in undecided {
            requests.formUnion(labelRequests(for: others, verdicts[name] ?? [:]))
        }
        return requests
    }

    /// Returns nil unless the result has the labels of streams that are deleted whole.
    private func request(forStreamOf candidate: Candidate, _ rule: CompiledRule?) -> Request? {
        guard let erasure = erasures.first(where: { $0.names.isEmpty }),
            erasure.mask(for: candidate.labels, of: rule) != nil
        else { return nil }
        let query = LogQuery(matchers: Self.naming(candidate) + erasure.selector.matchers)
        return Request(part: candidate.part, query: query.description, start: erasure.time.start)
    }

    private func labelRequests(
        for candidates: [Candidate], _ verdicts: [Labels: LineEvidence.Verdict]
    ) -> [Request] {
        let kept = Set(candidates.filter { verdicts[$0.labels] == nil }.flatMap(\.labels.pairs))
        let selecting = Set(evidence.matchers.map(\.name))
        var found: [Shape: [(value: String, start: Timestamp)]] = [:]
        for candidate in candidates {
            guard let verdict = verdicts[candidate.labels] else { continue }
            let selected = candidate.labels.pairs.filter {
                selecting.contains($0.name) && !verdict.erased.contains($0)
            }
            for label in verdict.erased {
                // A result that stays may have the same value.
                let context = Set(kept.contains(label) ? selected + verdict.others : selected)
                let matchers = context.sorted().map { Matcher($0.name, .equal, $0.value) }
                let shape = Shape(
                    part: candidate.part, matchers: Self.naming(candidate) + matchers,
                    label: label.name, isNamed: verdict.start == evidence.time.start)
                found[shape, default: []].append((label.value, verdict.start))
            }
        }
        return found.flatMap { (shape, erased) -> [Request] in
            let values = Set(erased.map { TextSearch.escaped($0.value) }).sorted()
            let start = erased.map { $0.start }.min() ?? evidence.time.start
            return stride(from: 0, to: values.count, by: Self.valuesPerQuery).map { first in
                let pattern = values[first...].prefix(Self.valuesPerQuery).joined(separator: "|")
                let matchers = shape.matchers + [Matcher(shape.label, .matches, pattern)]
                let query = LogQuery(matchers: matchers).description
                return Request(part: shape.part, query: query, start: start, finding: .label)
            }
        }
    }

    private static func naming(_ candidate: Candidate) -> [Matcher] {
        let kind = Matcher(candidate.part.kind.label, .equal, candidate.name)
        if candidate.name == candidate.ruleName { return [kind] }
        return [kind, Matcher("alertname", .equal, candidate.ruleName)]
    }

    /// Returns the queries for the entries of history whose summaries quote a delete request's text.
    func summaryQueries(in snapshot: any LogSnapshot, time: TimeRange) throws -> Set<String> {
        let kind = InternalStream.alertHistory
        let all = try Tombstone(
            LogQuery(matchers: [Matcher(kind.label, .notEqual, "")]), time: time)
        var queries = Set<String>()
        for erasure in erasures where !erasure.lineTexts.isEmpty {
            let patterns = erasure.names.compactMap(\.expression?.pattern)
            try all.forEachEntries(in: snapshot, within: time) { entries in
                for stream in entries.streams where quotes(erasure, stream, in: entries.columns) {
                    let matchers = stream.labels.pairs.map { Matcher($0.name, .equal, $0.value) }
                    queries.insert(Self.summaryQuery(matchers, patterns: patterns))
                }
                return true
            }
        }
        return queries
    }

    /// Returns the query for the entries of history whose summaries match all patterns.
    static func summaryQuery(_ matchers: [Matcher], patterns: [String]) -> String {
        let filters = patterns.map { " | sigyn_summary=~" + GoQuote.quoted("(?s:.*)\($0)(?s:.*)") }
        let parser = #" | json sigyn_summary="summary""#
        return LogQuery(matchers: matchers).description + parser + filters.joined()
    }

    private func quotes(
        _ erasure: ErasedText, _ stream: PushedEntries.Stream, in columns: EntryColumns
    ) -> Bool {
        let name = stream.labels[InternalStream.alertHistory.label]
        let own = rules.filter { $0.rule.name == name }
        guard erasure.isEvident(for: stream.labels, of: own) else { return false }
        // The lines decide on a text that a label has.
        let values = stream.labels.pairs.map(\.value) + evidence.keptValues
        let selecting = erasure.selector.matchers.map(\.name)
        let labels = Labels(stream.labels.pairs.filter { selecting.contains($0.name) })
        return stream.rows.contains { row in
            let summary = QuotedTexts.summary(of: Array(columns.lines[columns.lineRange(row)]))
            let mask = erasure.mask(for: labels, texts: [summary], of: own.first)
            return mask.map { $0.sparingWords(of: values).masked(summary) != summary } ?? false
        }
    }
}
