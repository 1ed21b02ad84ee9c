import LineRules
import LogEngine
import LogModel
import LokiAPI

/// The ingest rules of one tenant (decision 0058).
///
/// Every `redact` rule that selects an entry applies to it. Then the first `drop` or `sample` rule that selects the result decides whether
/// it is stored. Selectors see the `service_name` and `detected_level` that validation will add.
public struct IngestRuleSet: Sendable {
    /// What one rule did to a push.
    public struct Effect: Sendable {
        public let name: String
        public let kind: IngestRule.Kind
        public let counts: RuleCounts
    }

    public struct Outcome: Sendable {
        /// Ascending rows of the push as it was received. The others keep their order.
        public var droppedRows: [Int] = []
        public var effects: [Effect] = []
    }

    /// Stands for redaction rules that could not be loaded. It rejects every push.
    public static let invalid = IngestRuleSet(rules: [], isInvalid: true)

    private let redacting: [IngestRule]
    private let thinning: [IngestRule]
    public let isInvalid: Bool

    /// Leaves out the rules that have an age.
    public init(_ rules: [IngestRule]) { self.init(rules: rules, isInvalid: false) }

    private init(rules: [IngestRule], isInvalid: Bool) {
        redacting = rules.filter { $0.age == nil && $0.action.kind == .redact }
        thinning = rules.filter { $0.age == nil && $0.action.kind != .redact }
        self.isInvalid = isInvalid
    }

    /// In the order in which they apply.
    public var rules: [IngestRule] { redacting + thinning }

    /// If so, no message may quote a push before the rules have run.
    public var redacts: Bool { isInvalid || !redacting.isEmpty }

    /// - Parameter entries: not yet validated. After an error they must not be stored or quoted.
    public func apply(to entries: inout PushedEntries, validator: PushValidator) throws(APIError) -> Outcome {
        try checkValidity()
        var outcome = Outcome()
        if !redacting.isEmpty {
            // All selectors first, so that no rule hides an entry from another.
            let selections = try Self.select(entries, for: redacting, validator)
            do throws(BudgetError) { try redact(&entries, selections, &outcome) } catch { throw APIError(push: error) }
        }
        if !thinning.isEmpty {
            let selections = try Self.select(entries, for: thinning, validator)
            do throws(BudgetError) { try thin(&entries, selections, &outcome) } catch { throw APIError(push: error) }
        }
        return outcome
    }

    /// Masks lines that are about to be joined, so that selectors and expressions see each as it was pushed. The rows keep their times.
    public func mask(_ entries: inout PushedEntries, rows: [Bool], validator: PushValidator) throws(APIError) -> [Effect] {
        try checkValidity()
        if redacting.isEmpty { return [] }
        let received = entries
        let selections = try Self.select(entries, for: redacting, validator)
        var outcome = Outcome()
        do throws(BudgetError) {
            try redact(&entries, selections.map { $0.limited(to: rows) }, &outcome)
            // Later, a masked label could hide the other rows from a selector.
            if entries.streams != received.streams {
                (entries, outcome) = (received, Outcome())
                try redact(&entries, selections, &outcome)
            }
        } catch { throw APIError(push: error) }
        entries.setTimestamps(rows.indices.map { (rows[$0] ? received : entries).columns.timestamps[$0] })
        return outcome.effects
    }

    public func endsWithMask(_ text: ArraySlice<UInt8>) -> Bool {
        redacting.contains { rule in
            guard case .redact(let redactor) = rule.action else { return false }
            return text.withUnsafeBytes(redactor.mask.isAtEnd)
        }
    }

    private func checkValidity() throws(APIError) {
        guard isInvalid else { return }
        throw APIError(503, "cannot accept pushes while the tenant's redaction rules are invalid; the server's log names the cause")
    }

    private func redact(_ entries: inout PushedEntries, _ selections: [EntrySelection], _ outcome: inout Outcome) throws(BudgetError) {
        // The block is the whole body as it was sent, and would go to the WAL with text that no entry has.
        entries.packed = nil
        let received = entries
        for (rule, selection) in zip(redacting, selections) {
            guard case .redact(let redactor) = rule.action else { continue }
            outcome.effects.append(Effect(name: rule.name, kind: .redact, counts: try redactor.apply(to: &entries, in: selection)))
        }
        if outcome.effects.contains(where: { $0.counts.lines > 0 }) { entries.separateEntries(thatDifferedIn: received) }
    }

    private func thin(_ entries: inout PushedEntries, _ selections: [EntrySelection], _ outcome: inout Outcome) throws(BudgetError) {
        // A regular expression that is interrupted finds nothing.
        try Budget.check()
        var decisions = Thinning()
        for (rule, selection) in zip(thinning, selections) {
            let dropped = decisions.decide(selection, of: entries, sampler: rule.action.sampler)
            outcome.effects.append(Effect(name: rule.name, kind: rule.action.kind, counts: dropped))
        }
        outcome.droppedRows = decisions.droppedRows
        try decisions.apply(to: &entries)
    }

    private static func select(_ entries: PushedEntries, for rules: [IngestRule], _ validator: PushValidator) throws(APIError)
        -> [EntrySelection]
    {
        if rules.allSatisfy({ $0.selector == nil }) { return rules.map { _ in EntrySelection() } }
        let view = rules.contains { $0.selector?.needsLevel == true } ? validator.withDerivedFields(entries) : entries
        let labels = view.streams.map { validator.withServiceName($0.labels) ?? $0.labels }
        do throws(QueryError) {
            return try rules.map { (rule) throws(QueryError) in try rule.selector?.select(view, labels: labels) ?? EntrySelection() }
        } catch {
            if let failure = Budget.current?.failure { throw APIError(push: failure) }
            // The engine's message may quote the entry.
            throw APIError(500, "cannot evaluate the selectors of the tenant's ingest rules")
        }
    }
}
