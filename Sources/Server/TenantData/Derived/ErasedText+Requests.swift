import LineRules
import LogCatalog
import LogModel
import LogQL
import LogScan
import LokiAPI
import Rules
import ServerConfig

extension ErasedText {
    /// An evaluation that has begun before a request was durable still sees its lines.
    private static let evaluationMargin: Int64 = 2 * .nanosecondsPerSecond
    /// Results come from the lines of a window before them.
    private static let window: Int64 = 3600 * .nanosecondsPerSecond

    /// Returns nil if a delete request selects lines without naming anything, as `| size > 5` does.
    init?(deleting query: LogQuery, _ record: DeleteRecord, at now: Timestamp) throws(RegexError) {
        let isOfLogs =
            !InternalTenant.isInternal(record.tenant)
            && InternalStream.selected(by: query.matchers).isEmpty
        guard isOfLogs else { return nil }
        let named = try NamedPatterns(query.stages)
        if named.required.isEmpty && !query.stages.isEmpty { return nil }
        let last = min(
            record.created.saturatingAdd(Self.evaluationMargin),
            record.end.saturatingAdd(Self.window))
        self.init(
            id: record.id, time: TimeRange(first: record.start, last: max(last, record.end)),
            knownSince: now, selector: try LabelMatching(query.matchers),
            names: named.required.map { Redactor(presets: [], expression: $0) },
            exceptions: named.excluded)
    }

    /// Returns nil unless the record is a redaction's copy for the alert history. A pattern has
    /// one for each text that it has found.
    init?(masking redaction: Redaction, _ record: DeleteRecord, at now: Timestamp)
        throws(RegexError)
    {
        guard record.parent != nil else { return nil }
        let allowed = redaction.matchers.filter { $0.name != InternalStream.alertHistory.label }
        let last = record.created.saturatingAdd(Self.evaluationMargin)
        self.init(
            id: record.id, time: TimeRange(first: record.start, last: last), knownSince: now,
            selector: try LabelMatching(allowed), names: [redaction.redactor])
        requiresLabels = true
    }
}
