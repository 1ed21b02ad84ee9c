import LogCatalog
import LogEngine
import LogModel
import LogQL
import LogScan
import LokiAPI
import Rules
import ServerConfig

/// Finds the words that alerts have outside their labels, and that only a request's lines have
/// (decision 0114). Blocks.
struct WordSearch {
    /// Keeps the regular expression of one query small.
    private static let wordsPerQuery = 200

    let evidence: LineEvidence
    /// Selects the request's lines.
    let query: LogQuery
    let rules: [CompiledRule]
    /// Those of the request and of its earlier searches.
    let erasures: [ErasedText]
    /// A redaction masks the text that it names, so only the rest needs a search.
    let isRedaction: Bool

    /// Returns the requests that delete the entries of history with such words.
    func requests(
        for state: [AnnotatedResult], history: any LogSnapshot, time: TimeRange,
        isStopping: () -> Bool
    ) throws -> [ResultSearch.Request] {
        guard let span = evidence.span else { return [] }
        let later = TimeRange(start: span.start, end: time.end)
        let byRule = try words(of: state, history: history, time: later, isStopping: isStopping)
        let all = Set(byRule.values.joined())
        let own = try found(
            all, by: query, in: evidence.stored, masks: .none, time: span, isStopping)
        let everything = LogQuery(matchers: [Matcher(ErrorLabel.service, .matches, "(?s:.*)")])
        let reach = rules.map(\.reach).max() ?? 0
        let whole = TimeRange(
            start: evidence.time.start.saturatingSubtract(reach), end: evidence.time.end)
        let kept = try found(
            own, by: everything, in: evidence.remaining, masks: evidence.masks, time: whole,
            isStopping)
        let erased = own.subtracting(kept)
        return byRule.flatMap { name, words in
            Self.chunks(of: words.intersection(erased)).map { chunk in
                let query = ResultSearch.summaryQuery(
                    [Matcher(InternalStream.alertHistory.label, .equal, name)],
                    patterns: [TextSearch.pattern(ofWords: chunk)])
                return ResultSearch.Request(
                    part: .alertHistory, query: query, start: span.start, finding: .words)
            }
        }
    }

    /// Returns the words to decide on, by the name of their rule.
    private func words(
        of state: [AnnotatedResult], history: any LogSnapshot, time: TimeRange,
        isStopping: () -> Bool
    ) throws -> [String: Set<String>] {
        let byName = Dictionary(grouping: rules.map(\.rule), by: \.name)
        let masking = isRedaction ? erasures.filter { !$0.isFound } : []
        var words: [String: Set<String>] = [:]
        var meter = Meter()
        func add(_ result: AnnotatedResult) throws {
            let name = result.ruleName
            // Rules of the same name cannot be told apart, so the text of all counts as known.
            guard let own = byName[name], var rule = own.first else { return }
            rule.annotations = own.flatMap(\.annotations)
            rule.labels = own.flatMap(\.labels)
            let new = result.unlabeledWords(of: rule) { masking.reduce($0) { $1.masked($0) } }
            for word in new where !isErased(word, of: name) {
                guard words[name, default: []].insert(word).inserted else { continue }
                try meter.reserve(128 + 4 * word.utf8.count)
            }
        }
        for result in Set(state) { try add(result) }
        let kind = InternalStream.alertHistory.label
        let templated = byName.filter { _, rules in
            rules.flatMap(\.annotations).contains {
                $0.name == "summary" && $0.value.contains("{{")
            }
        }
        for name in templated.keys {
            let entries = try Tombstone(
                LogQuery(matchers: [Matcher(kind, .equal, name)]), time: time)
            try entries.forEachEntries(in: history, within: time) { entries in
                if isStopping() { throw BudgetError.cancelled }
                let columns = entries.columns
                for stream in entries.streams {
                    let lines = stream.rows.map { Array(columns.lines[columns.lineRange($0)]) }
                    for summary in Set(lines.map(QuotedTexts.summary)) {
                        let annotations = [Label("summary", summary)]
                        try add(AnnotatedResult(labels: stream.labels, annotations: annotations))
                    }
                }
                return true
            }
        }
        return words
    }

    private func isErased(_ word: String, of rule: String) -> Bool {
        erasures.compactMap(\.foundWords).contains {
            $0.rule == rule && $0.expression.matches(word)
        }
    }

    /// Returns the words that a query's streams, lines or metadata have, in any case.
    private func found(
        _ words: Set<String>, by query: LogQuery, in snapshot: any LogSnapshot,
        masks: PendingMasks, time: TimeRange, _ isStopping: () -> Bool
    ) throws -> Set<String> {
        if words.isEmpty { return [] }
        var missing = words
        func remove(foundIn text: String, of candidates: some Sequence<String>) {
            Array(text.lowercased().utf8).withUnsafeBytes { bytes in
                missing.subtract(candidates.filter { Bytes.find(Array($0.utf8), in: bytes) != nil })
            }
        }
        let streams = try snapshot.streams(matching: try LabelMatching(query.matchers), in: time)
        remove(
            foundIn: Set(streams.flatMap(\.pairs).map(\.value)).joined(separator: "\n"), of: words)
        func filter(for words: [String], _ stages: [Stage]) throws -> Tombstone {
            let search = try TextSearch.search(TextSearch.pattern(ofWords: words))
            let lines = LogQuery(matchers: query.matchers, stages: search + stages)
            return try Tombstone(lines, time: time)
        }
        for chunk in Self.chunks(of: missing) {
            var left = chunk
            // Once a common word is found, its further lines must not be decoded.
            var narrower: Tombstone?
            let first = try filter(for: chunk, query.stages)
            try first.forEachPart(in: snapshot, within: time, isStopping: isStopping) { part in
                var entries = part
                if let narrower {
                    entries = part.only(try part.rows(of: [narrower]).map { Int($0) })
                }
                try masks.apply(to: &entries)
                let text = try entries.searchableText()
                remove(foundIn: String(decoding: text, as: UTF8.self), of: left)
                if left.allSatisfy(missing.contains) { return true }
                left = left.filter(missing.contains)
                if left.isEmpty { return false }
                narrower = try filter(for: left, [])
                return true
            }
        }
        return words.subtracting(missing)
    }

    private static func chunks(of words: Set<String>) -> [[String]] {
        let sorted = words.sorted()
        return stride(from: 0, to: sorted.count, by: wordsPerQuery).map {
            Array(sorted[$0...].prefix(wordsPerQuery))
        }
    }
}
