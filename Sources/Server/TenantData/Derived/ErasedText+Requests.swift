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
    static let evaluationMargin: Int64 = 2 * .nanosecondsPerSecond
    /// Results come from the lines of a window before them.
    private static let window: Int64 = 3600 * .nanosecondsPerSecond

    /// Returns the times of the results that may come from a request's lines.
    static func times(of record: DeleteRecord) -> TimeRange {
        let present = record.created.saturatingAdd(evaluationMargin)
        if record.kind == .redaction { return TimeRange(first: record.start, last: present) }
        let last = min(present, record.end.saturatingAdd(window))
        return TimeRange(first: record.start, last: max(last, record.end))
    }

    /// Returns nil if a delete request selects lines without naming anything, as `| size > 5` does.
    static func deleting(_ query: LogQuery, _ record: DeleteRecord, at now: Timestamp)
        throws(RegexError) -> ErasedText?
    {
        switch record.finding {
        case .label: return try foundLabel(query.matchers, record, at: now)
        case .words: return try foundWords(query, record, at: now)
        case nil: break
        }
        guard record.isOfLogs(query) else { return nil }
        let named = try NamedPatterns(query.stages)
        if named.required.isEmpty && !query.stages.isEmpty { return nil }
        var erased = ErasedText(
            id: record.id, time: times(of: record), knownSince: now,
            selector: try LabelMatching(query.matchers),
            names: named.required.map { Redactor(presets: [], expression: $0) },
            exceptions: named.excluded)
        erased.lineTexts = named.inLines.map { Redactor(presets: [], expression: $0) }
        erased.fields = try LabelMatching(named.fields)
        return erased
    }

    private static func foundLabel(_ matchers: [Matcher], _ record: DeleteRecord, at now: Timestamp)
        throws(RegexError) -> ErasedText?
    {
        let kinds = InternalStream.allCases.map(\.label)
        guard let rule = matchers.first(where: { kinds.contains($0.name) }),
            let label = matchers.first(where: { $0.operation == .matches })
        else { return nil }
        var erased = ErasedText(
            id: record.id, time: TimeRange(first: record.start, last: record.end), knownSince: now,
            selector: try LabelMatching(matchers.filter { $0 != rule }), names: [])
        erased.foundLabel = (rule: rule.value, name: label.name)
        return erased
    }

    private static func foundWords(_ query: LogQuery, _ record: DeleteRecord, at now: Timestamp)
        throws(RegexError) -> ErasedText?
    {
        guard let rule = query.matchers.first,
            case .labelFilter(.string(let summary))? = query.stages.last
        else { return nil }
        var erased = ErasedText(
            id: record.id, time: TimeRange(first: record.start, last: record.end), knownSince: now,
            selector: try LabelMatching([]), names: [])
        erased.foundWords = (rule: rule.value, expression: try Regex2(summary.value))
        return erased
    }

    /// Returns nil unless the record is a redaction's copy for the alert history. A pattern has
    /// one for each text that it has found.
    static func masking(_ redaction: Redaction, _ record: DeleteRecord, at now: Timestamp) throws
        -> ErasedText?
    {
        guard record.parent != nil else { return nil }
        let source = try redaction.settings["source"].map { try LogQuery(parsingFilter: $0) }
        let allowed = redaction.matchers.filter { $0.name != InternalStream.alertHistory.label }
        var erased = ErasedText(
            id: record.id, time: times(of: record), knownSince: now,
            selector: try LabelMatching(source?.matchers ?? allowed), names: [redaction.redactor])
        erased.requiresLabels = source == nil
        erased.isDistinctive =
            redaction.settings["text"] != nil && redaction.settings["whole_word"] == nil
        return erased
    }
}

extension DeleteRecord {
    /// What the only regular expression of a request for results lists. Its raw value follows the
    /// prefix in the request's ID.
    enum Finding: String, CaseIterable {
        /// The erased values of a label.
        case label = "label-"
        /// The erased words of annotations.
        case words = "words-"
    }

    var finding: Finding? {
        guard isOfResults, let origin else { return nil }
        return Finding.allCases.first {
            id.hasPrefix(Self.prefixOfResults(of: origin) + $0.rawValue)
        }
    }

    /// Returns false if it deletes series or alert history.
    func isOfLogs(_ query: LogQuery) -> Bool {
        !InternalTenant.isInternal(tenant) && InternalStream.selected(by: query.matchers).isEmpty
    }
}
