import LineRules
import LogEngine
import LogModel
import LogQL
import LogScan
import LokiAPI
import Rules

/// Finds the stored series and alert history that erasures name, and returns the queries of the
/// delete requests that remove them. Blocks.
struct ResultSearch {
    /// The streams of one rule that are selected by the same label names.
    private struct Shape: Hashable {
        var rule: String
        var names: [String]
    }

    /// Keeps the regular expressions of one query small.
    private static let streamsPerQuery = 200

    let erasures: [ErasedText]
    let rules: [CompiledRule]
    /// The values of stream labels that stay in the logs, and so in results.
    let keptValues: Set<String>

    func queries(for kind: InternalStream, in snapshot: any LogSnapshot, time: TimeRange) throws
        -> [String]
    {
        var found: [Shape: [Labels]] = [:]
        for stream in try snapshot.streams(matching: nil, in: time) {
            try Budget.check()
            guard let name = stream[kind.label] else { continue }
            let names = selectingNames(of: stream, rule: rules.first(named: name))
            if !names.isEmpty { found[Shape(rule: name, names: names), default: []].append(stream) }
        }
        return found.flatMap { shape, streams in
            stride(from: 0, to: streams.count, by: Self.streamsPerQuery).map { start in
                let chunk = streams[start...].prefix(Self.streamsPerQuery)
                return Self.selector(of: chunk, shape, kind).description
            }
        }.sorted()
    }

    /// Returns no names unless the stream is erased.
    private func selectingNames(of stream: Labels, rule: CompiledRule?) -> [String] {
        for erasure in erasures {
            guard let mask = erasure.mask(for: stream, of: rule) else { continue }
            let selecting = erasure.selector.matchers.map(\.name)
            if erasure.names.isEmpty { return Set(selecting).sorted() }
            let erased = mask.changedNames(in: stream).filter {
                !keptValues.contains(stream[$0] ?? "")
            }
            if !erased.isEmpty { return Set(erased + selecting).sorted() }
        }
        return []
    }

    private static func selector(
        of streams: some Collection<Labels>, _ shape: Shape, _ kind: InternalStream
    ) -> LogQuery {
        let matchers = shape.names.map { name in
            let values = Set(streams.map { $0[name] ?? "" }).sorted()
            if values.count == 1 { return Matcher(name, .equal, values[0]) }
            return Matcher(name, .matches, values.map(TextSearch.escaped).joined(separator: "|"))
        }
        return LogQuery(matchers: [Matcher(kind.label, .equal, shape.rule)] + matchers)
    }

    /// Returns the queries for the entries of history whose summaries quote a delete request's text.
    func summaryQueries(in snapshot: any LogSnapshot, time: TimeRange) throws -> [String] {
        let kind = InternalStream.alertHistory
        let all = try Tombstone(
            LogQuery(matchers: [Matcher(kind.label, .notEqual, "")]), time: time)
        var queries = Set<String>()
        for erasure in erasures where !erasure.names.isEmpty {
            let filters = erasure.names.compactMap(\.expression).map {
                " | sigyn_summary=~" + GoQuote.quoted("(?s:.*)\($0.pattern)(?s:.*)")
            }
            let stages = #" | json sigyn_summary="summary""# + filters.joined()
            try all.forEachEntries(in: snapshot, within: time) { entries in
                for stream in entries.streams where quotes(erasure, stream, in: entries.columns) {
                    let shape = Shape(
                        rule: stream.labels[kind.label] ?? "",
                        names: Set(erasure.selector.matchers.map(\.name)).sorted())
                    queries.insert(
                        Self.selector(of: [stream.labels], shape, kind).description + stages)
                }
                return true
            }
        }
        return queries.sorted()
    }

    private func quotes(
        _ erasure: ErasedText, _ stream: PushedEntries.Stream, in columns: EntryColumns
    ) -> Bool {
        let rule = rules.first(named: stream.labels[InternalStream.alertHistory.label] ?? "")
        // The labels would decide by themselves.
        let selecting = erasure.selector.matchers.map(\.name)
        let labels = Labels(stream.labels.pairs.filter { selecting.contains($0.name) })
        return stream.rows.contains { row in
            var summary = QuotedTexts.summary(of: Array(columns.lines[columns.lineRange(row)]))
            for value in keptValues { summary.replace(value, with: " ") }
            let mask = erasure.mask(for: labels, texts: [summary], of: rule)
            return mask.map { $0.masked(summary) != summary } ?? false
        }
    }
}
