import LogModel
import LogQL
import LogScan

extension QueryContext {
    /// Visits the stored summaries of periods within some times; none in plain mode.
    func forEachErrorSummary(
        matching matchers: [Matcher], within times: [TimeRange],
        _ body: (TimeRange, ErrorSummary) -> Void
    ) throws(QueryError) {
        guard passes.contains(.countFromIndex), times.contains(where: { !$0.isEmpty }) else {
            return
        }
        let plan = try PipelinePlan(
            LogQuery(matchers: matchers), for: .rows(readsLine: false), passes: passes)
        let matching = plan.request(.all).matching
        do throws(StorageError) {
            try snapshot.forEachErrorSummary(matching: matching, within: times) { body($0, $1) }
        } catch { throw failure(error) }
    }
}

extension ErrorSummary {
    /// By stream, a key with only its service and environment.
    var streamKeys: [ErrorKey] {
        streams.map { labels in
            ErrorKey(
                service: labels[ErrorLabel.service] ?? "", fingerprint: "",
                environment: ErrorLabel.environment(of: labels)?.value ?? "")
        }
    }
}

extension ErrorSummary.Kind {
    var variantDigits: String { withUnsafeBytes(of: variant.bigEndian) { Hex.text(Array($0)) } }
}

extension ErrorRow {
    /// Returns a row with the count 1 for each variant, environment and version.
    ///
    /// - Precondition: the summary has titles.
    static func rows(of summary: ErrorSummary) -> [ErrorRow] {
        let keys = summary.streamKeys
        // The streams of one service mostly have the same errors, so they are joined first.
        let firstStreams = Dictionary(zip(keys, keys.indices)) { first, _ in first }
        let alike = keys.map { firstStreams[$0] ?? 0 }
        var joined: [ErrorSummary.Kind: (first: Timestamp, last: Timestamp, title: Int)] = [:]
        for (var entry, title) in zip(summary.entries, summary.titles) {
            entry.kind.stream = alike[entry.kind.stream]
            var known = joined[entry.kind] ?? (entry.first, entry.last, title)
            known.first = min(known.first, entry.first)
            if entry.last > known.last { (known.last, known.title) = (entry.last, title) }
            joined[entry.kind] = known
        }
        return joined.map { kind, known in
            var key = keys[kind.stream]
            key.fingerprint = summary.texts[kind.fingerprint]
            key.variant = kind.variantDigits
            var row = ErrorRow(key.inEnvironment(nil))
            row.title = summary.texts[known.title]
            row.inRange = ErrorSpan(
                [known.first, known.last], version: summary.texts[kind.version])
            row.environments = [key.environment ?? ""]
            row.count = 1
            return row
        }
    }
}
