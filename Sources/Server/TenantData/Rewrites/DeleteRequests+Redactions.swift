import IngestRules
import LineRules
import LogCatalog
import LogEngine
import LogModel
import LogQL
import LogScan
import LogSnapshots
import LogStorage
import LokiAPI
import Rules
import ServerConfig

extension DeleteRequests {
    /// An alert that quotes the text may resolve this long after the cancel period.
    private static let historyMargin = 30 * UTCDay.nanoseconds

    /// Returns the times in which stored entries are masked, or will be.
    func maskedRanges(_ tenant: String) -> [TimeRange] {
        redactions(tenant).map(\.time)
            + (ageRules?.reached(tenant) ?? []).filter(\.masks).map(\.time)
    }

    /// Returns whether a pending redaction request hides entries of that time.
    public func hidesUnmaskedEntries(of tenant: String, in time: TimeRange) -> Bool {
        all(tenant).contains {
            $0.redaction?.pending?.hiding?.time.intersection(time).isEmpty == false
        }
    }

    /// Rejects a filter that was copied from masked results. Requests select the stored text, where
    /// `!= "REDACTED"` would take the lines that it is meant to spare.
    func checkSelectsStoredText(_ query: LogQuery, in time: TimeRange, tenant: String)
        throws(APIError)
    {
        let filters = query.stages.map(\.description).joined().lowercased()
        for pending in masks(tenant) where !pending.rewrite.time.intersection(time).isEmpty {
            let text = String(decoding: pending.redactor.mask.text, as: UTF8.self)
            let words = text.split { !$0.isLetter }.map(String.init) + [text]
            guard words.contains(where: { $0.count > 2 && filters.contains($0.lowercased()) })
            else { continue }
            throw APIError(
                409,
                "cannot filter by \(text) while a redaction is pending: its lines are still stored "
                    + "unmasked; use another filter, or wait until it is processed\n")
        }
    }

    /// Returns the ID of the new request, whose record is durable.
    public func create(_ redaction: Redaction, tenant: String, within policy: StreamPolicy)
        async throws(APIError) -> String
    {
        guard mayErase(tenant), let ledger else {
            throw APIError(403, "cannot redact: limits.deletion_mode must be filter-and-delete\n")
        }
        try checkSelectsStoredText(redaction.query, in: redaction.rewrite.time, tenant: tenant)
        let key = try await blocking { () throws(StorageError) in try ledger.key(of: tenant) }
        let id = makeID()
        let time = redaction.rewrite.time
        let history = try historySelector(of: redaction, tenant: tenant, policy)
        var redaction = redaction
        redaction.settings["history"] = history.description
        if policy.allowsAll {
            redaction.settings["source"] = LogQuery(matchers: redaction.matchers).description
        }
        redaction.settings["key"] = key
        let record = DeleteRecord(
            id: id, tenant: tenant, query: StoredRedaction.query(of: redaction, id: id, key: key),
            start: time.start, end: time.end - 1, created: store.retention.latestTime,
            kind: .redaction)
        try await add(record)
        if redaction.settings["text"] != nil {
            try await add(historyCopy(of: record, redaction.settings))
        }
        await extendNew(id, of: tenant)
        return id
    }

    /// Selects the alert history that may come from a redaction's streams.
    private func historySelector(of redaction: Redaction, tenant: String, _ policy: StreamPolicy)
        throws(APIError) -> LogQuery
    {
        let label = InternalStream.alertHistory.label
        var matchers = [Matcher(label, .notEqual, "")]
        guard policy.allowsAll else { return LogQuery(matchers: matchers + redaction.matchers) }
        let selector: LabelMatching
        do throws(RegexError) { selector = try LabelMatching(redaction.matchers) } catch {
            throw APIError(400, error.description)
        }
        for (index, matcher) in selector.matchers.enumerated()
        where redaction.shownMatchers.contains(matcher) {
            // An aggregation may have dropped the label.
            if selector.holds(index, "") {
                matchers.append(matcher)
            } else if !matcher.operation.isNegative {
                let isRegex = matcher.operation.isRegex
                let pattern = isRegex ? matcher.value : TextSearch.escaped(matcher.value)
                matchers.append(Matcher(matcher.name, .matches, "(?:\(pattern))?"))
            }
        }
        let rules = ruleState?.rules(of: tenant) ?? []
        let reading = rules.filter { $0.mayRead(selector) }.map(\.rule.name)
        let others = Set(rules.map(\.rule.name)).subtracting(reading).sorted()
        return LogQuery(matchers: matchers + others.map { Matcher(label, .notEqual, $0) })
    }

    /// Makes the copies that a request lacks, before it masks any line. Blocks.
    ///
    /// A pattern gets one for each text that it finds. In the history it would lack its context,
    /// and match alerts that have nothing to do with its lines.
    func extendToHistory(_ known: Known, _ lines: OwnLines?, isStopping: () -> Bool) throws {
        let record = known.record
        guard let redaction = known.redaction?.pending,
            let selector = redaction.settings["history"]
        else { return }
        let made = copies(of: record).filter(\.isRedaction)
        let madeTexts = made.compactMap { $0.redaction?.pending }.map { $0.settings["text"] }
        let whole = try historyCopy(of: record, redaction.settings)
        if redaction.settings["text"] != nil { return try add(copies: made.isEmpty ? [whole] : []) }
        let history = try Self.tombstone(selector, record.start, .max)
        var quoted = try QuotedTexts(
            history, in: try snapshot(of: whole.tenant, in: history.time, .lines))
        let series = try snapshot(
            of: InternalTenant.series.name(of: record.tenant), in: history.time, .streams
        ).streams(matching: nil, in: history.time)
        quoted.add(series, texts: ruleState?.quotedTexts(of: record.tenant) ?? [])
        guard quoted.hasWords, let lines else { return }
        let stored = try snapshot(of: record.tenant, in: redaction.rewrite.time, .lines)
        try quoted.find(redaction, in: lines, of: stored, isStopping: isStopping)
        let ofTexts = try quoted.texts.sorted().filter { !madeTexts.contains($0) }.map { text in
            var settings = redaction.settings.filter {
                $0.key != "expression" && $0.key != "presets"
            }
            settings["text"] = text
            settings["whole_word"] = QuotedTexts.isShortWord(text) ? "true" : nil
            return try historyCopy(of: record, settings, suffix: "-" + makeID())
        }
        let lacksWhole = quoted.isFull && !made.contains { $0.record.id == whole.id }
        try add(copies: lacksWhole ? ofTexts + [whole] : ofTexts)
    }

    private func historyCopy(
        of record: DeleteRecord, _ settings: [String: String], suffix: String = ""
    )
        throws(APIError) -> DeleteRecord
    {
        var settings = settings
        settings["selector"] = settings.removeValue(forKey: "history")
        // The search for results decides on labels, since other lines may supply them.
        if ruleState != nil { settings["keep_labels"] = "true" }
        var copy = record
        copy.id = record.id + "-history" + suffix
        copy.parent = record.id
        copy.tenant = InternalTenant.alertHistory.name(of: record.tenant)
        copy.end = record.created.saturatingAdd(cancelPeriod).saturatingAdd(Self.historyMargin)
        let redaction = try Redaction(settings, time: TimeRange(first: copy.start, last: copy.end))
        copy.query = StoredRedaction.query(of: redaction, id: copy.id, key: settings["key"] ?? "")
        return copy
    }
}
