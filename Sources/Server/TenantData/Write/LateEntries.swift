import IngestRules
import LogEngine
import LogModel
import LogStorage

/// Treats late entries as stored ones are treated, so that a retry or an import neither brings text
/// back nor delays a request. It reads no stored entry: deduplication recognizes the masked forms.
struct LateEntries: Sendable {
    typealias Outcome = (entries: PushedEntries, isChangedByRequest: Bool)

    private let pushed: PushedEntries
    private let received: ReceivedPush?
    private let tenant: String
    private let requests: DeleteRequests
    private let due: [DeleteRequests.Known]
    private let processed: [StoredRedaction]
    private let maskedRanges: [TimeRange]

    /// Returns nil if no request or rule reaches the time of an entry.
    init?(
        _ pushed: PushedEntries, received: ReceivedPush?, tenant: String, _ requests: DeleteRequests
    ) {
        // In this order, a request that is processed meanwhile is not missed.
        due = requests.due(tenant).filter { pushed.hasEntries(in: $0.job.time) }
        processed = requests.redactions(tenant).filter {
            $0.pending == nil && pushed.hasEntries(in: $0.time)
        }
        maskedRanges =
            received == nil ? [] : requests.maskedRanges(tenant).filter(pushed.hasEntries)
        let isAged =
            requests.ageRules?.reached(tenant).contains { pushed.hasEntries(in: $0.time) } == true
        guard isAged || !due.isEmpty || !processed.isEmpty || !maskedRanges.isEmpty else {
            return nil
        }
        self.pushed = pushed
        self.received = received
        self.tenant = tenant
        self.requests = requests
    }

    /// Blocks.
    func treated() throws -> Outcome {
        var entries = pushed
        if !maskedRanges.isEmpty, let key = try requests.ledger?.key(of: tenant) {
            try received?.tag(&entries, in: maskedRanges, with: RedactionTag(key: Array(key.utf8)))
        }
        try applyProcessed(to: &entries)

        let before = entries
        let pending = requests.pending(tenant)
        entries = try entries.without(due.compactMap(\.tombstone)) ?? entries
        try apply(due.compactMap { $0.redaction?.rewrite }, to: &entries, pending)
        let isChangedByRequest = entries != before

        if let rules = requests.ageRules {
            let reached = rules.due(tenant).filter { pushed.hasEntries(in: $0.time) }
            try apply(reached.map { try rules.keyed($0, of: tenant) }, to: &entries, pending)
        }
        return (entries, isChangedByRequest)
    }

    private func applyProcessed(to entries: inout PushedEntries) throws {
        let concerned = processed.filter { redaction in
            pushed.streams.contains { redaction.streams.matches($0.labels) }
        }
        if concerned.isEmpty { return }
        if let tag = concerned.first(where: { !$0.masksLateEntries })?.tag {
            let masked = Set(requests.ledger?.masked(of: tenant) ?? [])
            let retries = entries.rows { masked.contains(entries.identity(ofRow: $0, in: $1, tag)) }
            entries = entries.removing(retries)
        }
        let text = try entries.searchableText()
        // They cannot wait for other redactions.
        let pending = PendingRequests(deletes: requests.pending(tenant).deletes, redactions: [])
        try apply(concerned.compactMap { try $0.rewrite(ofLateText: text) }, to: &entries, pending)
    }

    private func apply(
        _ rewrites: [KeyedRewrite], to entries: inout PushedEntries, _ pending: PendingRequests
    ) throws {
        for step in KeyedRewrite.steps(rewrites) {
            var edited = entries
            // After a conflict they are stored as they came, and masked with their segment.
            do { try step.apply(to: &edited, pending: pending) } catch is Rewrite.Conflict {
                continue
            }
            entries = edited
        }
    }
}

extension PushedEntries {
    fileprivate func hasEntries(in time: TimeRange) -> Bool {
        columns.timestamps.contains(where: time.contains)
    }

    /// The same before and after a mask.
    func identity(ofRow row: Int, in stream: Stream, _ tag: RedactionTag) -> String {
        tag.hash(ofRow: row, in: columns, labels: stream.labels)
            + String(columns.timestamps[row], radix: 36)
    }
}
