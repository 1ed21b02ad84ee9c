import LineRules
import LogEngine
import LogModel
import LogQL
import LogScan

/// Rules that change stored entries: those of one age, or that of a redaction request (decision 0071).
///
/// The result depends only on the entry, so duplicates stay duplicates wherever they are. Labels and
/// timestamps never change.
public struct Rewrite: Sendable {
    /// The rows that a rewrite has affected, by their numbers before it.
    public struct Changes {
        public var removed: [Int] = []
        public var masked: Set<Int> = []
    }

    private static let markLength = 8
    /// Any other level is a copy of the user's text.
    private static let ownLevels: Set = [
        "trace", "debug", "info", "warn", "error", "critical", "fatal", "unknown",
    ]

    public var rules: [IngestRule]
    /// Together they cover every entry that may change.
    public let filters: [Tombstone]
    public let fingerprint: String
    public var time = TimeRange.all
    /// The entries of streams with such a label are removed.
    public var isForbidden: (@Sendable (Label) -> Bool)?
    /// Selects the entries that stay as they are.
    public var isExempt: (@Sendable (Labels, _ line: ArraySlice<UInt8>) -> Bool)?

    /// - Parameter conditions: one of these pipelines passes every entry that changes; none if unknown.
    public init(_ rules: [IngestRule], in time: TimeRange = .all, conditions: [[Stage]] = [])
        throws(QueryError)
    {
        var filters: [Tombstone] = []
        for rule in rules {
            let query = rule.selector?.query ?? LogQuery(matchers: [])
            for first in conditions.isEmpty ? [[]] : conditions {
                let narrowed = LogQuery(matchers: query.matchers, stages: first + query.stages)
                let isMask = rule.action.kind == .redact && !narrowed.stages.isEmpty
                filters.append(try Tombstone(narrowed, time: time, isMask: isMask))
            }
        }
        self.rules = rules
        self.filters = filters
        self.time = time
        let digest = CryptoHash.sha256.hexDigest(Array(rules.map(\.fingerprint).joined().utf8))
        fingerprint = String(digest.prefix(16))
    }

    /// Returns the rules that have an age, grouped by it, the lowest first.
    public static func byAge(_ rules: [IngestRule]) throws(QueryError) -> [Rewrite] {
        try Set(rules.compactMap(\.age)).sorted().map { (age) throws(QueryError) in
            try Rewrite(rules.filter { $0.age == age })
        }
    }

    /// Returns whether metadata is the server's own, which no mask changes.
    public static func spares(_ pair: Label) -> Bool {
        if pair.name == "detected_level" { return ownLevels.contains(pair.value) }
        return EntryTag.hiddenNames.contains(pair.name) || pair.name == Sampler.rateName
    }

    public var age: Int64 { rules.first?.age ?? 0 }
    public var masks: Bool { rules.contains { $0.action.kind == .redact } }
    public var removes: Bool { rules.contains { $0.action.kind != .redact } }
    /// Whether it removes exactly what ``filters`` cover.
    public var onlyDrops: Bool { rules.allSatisfy { $0.action.kind == .drop } }

    /// Applies the rules in the order of ``IngestRuleSet``.
    ///
    /// - Parameters:
    ///   - others: requests whose masks apply together with its own.
    ///   - pending: the delete requests that are not processed.
    ///   - waiting: the redaction requests that apply later.
    /// - Throws: ``Conflict`` if a mask would change what a pending or waiting request does.
    @discardableResult
    public func apply(
        to entries: inout PushedEntries, tag: RedactionTag, with others: [Rewrite] = [],
        pending: [Tombstone] = [], waiting: [Rewrite] = []
    ) throws -> Changes {
        var changes = Changes()
        let original = entries
        try Regex2.allowingSlowMatches {
            for own in try maskings(of: original) {
                let maskings = try [own] + others.flatMap { try $0.maskings(of: original) }
                let before = entries
                let isChanged = try tag.mask(&entries, with: maskings)
                changes.masked.formUnion(isChanged.indices.filter { isChanged[$0] })
                for request in waiting where isChanged.contains(true) {
                    var together = before
                    var afterwards = entries
                    let all = try maskings + request.maskings(of: before)
                    let later = try request.maskings(of: afterwards)
                    _ = try tag.mask(&together, with: all.map { $0.limited(to: isChanged) })
                    _ = try tag.mask(&afterwards, with: later.map { $0.limited(to: isChanged) })
                    if together != afterwards { throw Conflict() }
                }
            }
        }
        if !changes.masked.isEmpty, try entries.rows(of: pending) != original.rows(of: pending) {
            throw Conflict()
        }
        var thinning = Thinning()
        thinning.marksFullRate = false
        for rewrite in [self] + others {
            guard let isForbidden = rewrite.isForbidden else { continue }
            let streams = entries.streams.map { $0.labels.pairs.contains(where: isForbidden) }
            let rows = try rewrite.select(original, for: rewrite.rules[0])
            _ = thinning.decide(
                EntrySelection(streams: streams, rows: rows), of: entries, sampler: nil)
        }
        for rule in rules where rule.action.kind != .redact {
            let selection = EntrySelection(rows: try select(entries, for: rule))
            _ = thinning.decide(selection, of: entries, sampler: rule.action.sampler)
        }
        // A regular expression that is interrupted has an arbitrary result.
        try Budget.check()
        changes.removed = thinning.droppedRows
        changes.masked.subtract(changes.removed)
        try thinning.apply(to: &entries)
        return changes
    }

    public struct Conflict: Error, CustomStringConvertible {
        public let description = "masking waits for a pending request that selects the same text"
    }

    private func maskings(of entries: PushedEntries) throws -> [Masking] {
        try rules.compactMap { rule in
            guard case .redact(let redactor) = rule.action else { return nil }
            // The pattern survives an edit of a rule, but that of a request may be a secret.
            var names = [rule.fingerprint]
            if rule.age != nil, let pattern = redactor.expression?.pattern {
                names.insert(CryptoHash.sha256.hexDigest(Array(pattern.utf8)), at: 0)
            }
            let marks = names.map { String($0.prefix(Self.markLength)) }
            return Masking(redactor: redactor, marks: marks, rows: try select(entries, for: rule))
        }
    }

    private func select(_ entries: PushedEntries, for rule: IngestRule) throws(QueryError) -> [Bool]
    {
        let labels = entries.streams.map(\.labels)
        let selection = try rule.selector?.select(entries, labels: labels) ?? EntrySelection()
        let columns = entries.columns
        var rows = [Bool](repeating: false, count: entries.count)
        for (index, stream) in entries.streams.enumerated() where selection.hasStream(index) {
            for row in stream.rows {
                rows[row] =
                    selection.hasRow(row) && time.contains(columns.timestamps[row])
                    && isExempt?(stream.labels, columns.lines[columns.lineRange(row)]) != true
            }
        }
        return rows
    }
}
