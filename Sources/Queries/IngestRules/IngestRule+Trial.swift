import LineRules
import LogModel

extension IngestRule {
    /// Applies the action to a stored entry that the selector has returned.
    ///
    /// - Returns: nil if the entry is dropped.
    public func applied(to entry: ResultEntry, in labels: Labels) throws(BudgetError) -> (entry: ResultEntry, labels: Labels)? {
        var columns = EntryColumns()
        entry.line.withUnsafeBytes { line in
            entry.structuredMetadata.encoded.withUnsafeBytes { columns.append(time: entry.time, line: line, metadata: $0) }
        }
        var entries = PushedEntries([StreamBatch(labels: labels, entries: columns)])
        if case .redact(let redactor) = action {
            _ = try redactor.apply(to: &entries, in: EntrySelection())
        } else {
            var thinning = Thinning()
            _ = thinning.decide(EntrySelection(), of: entries, sampler: action.sampler)
            try thinning.apply(to: &entries)
        }
        guard let stream = entries.streams.first else { return nil }
        let result = ResultEntry(time: entry.time, line: entries.columns.lines, structuredMetadata: entries.columns.metadata(ofRow: 0))
        return (result, stream.labels)
    }
}
