import IngestRules
import LogEngine
import LogModel
import LogSnapshots
import LogStorage
import ServerSupport

/// Treats a late entry as its stored copy was treated, so that a retry or an import neither brings text
/// back nor doubles a line. Each method returns nil if the entries stay as they are.
extension DeleteRequests {
    func afterRedactions(_ entries: PushedEntries, received: ReceivedPush?, tenant: String)
        async throws(StorageError) -> PushedEntries?
    {
        let redactions = begunRedactions(tenant).filter {
            entries.columns.timestamps.contains(where: $0.time.contains)
        }
        if redactions.isEmpty { return nil }
        let result = await Blocking.runUnderBudget { [self] () throws -> PushedEntries? in
            try applying(redactions: redactions, to: entries, received: received, tenant: tenant)
        }
        do { return try result.get() } catch { throw Self.failure(error) }
    }

    /// Blocks.
    func applying(
        redactions: [StoredRedaction], to entries: PushedEntries, received: ReceivedPush? = nil, tenant: String
    ) throws -> PushedEntries? {
        let retries = Set(try redactions.flatMap { try maskedRows(of: entries, received, by: $0, tenant) })
        let others = retries.isEmpty ? nil : entries.removing(retries)
        let rewrites = try redactions.compactMap { try $0.rewrite(ofLate: others ?? entries) }
        return try applying(rewrites, to: others ?? entries, tenant: tenant, isLastChance: true) ?? others
    }

    /// Returns the rows that are stored in masked form. Their tags tell, so the secret is not needed.
    private func maskedRows(
        of entries: PushedEntries, _ received: ReceivedPush?, by redaction: StoredRedaction, _ tenant: String
    ) throws -> [UInt32] {
        let times = Set(entries.columns.timestamps.filter(redaction.time.contains)).sorted()
        let snapshot = store.snapshot(tenant: tenant)
        var stored: [Timestamp: Set<String>] = [:]
        for ofDay in Dictionary(grouping: times, by: UTCDay.number).values {
            let range = TimeRange(start: ofDay[0], end: ofDay[ofDay.count - 1] + 1)
            try redaction.masked.forEachEntries(in: snapshot, within: range, at: ofDay) { found in
                for (row, time) in found.columns.timestamps.enumerated() {
                    let parts = RedactionTag.parts(ofRow: row, in: found.columns)
                    stored[time, default: []].formUnion(parts.prefix(1))
                }
                return true
            }
        }
        if stored.isEmpty { return [] }
        let tag = redaction.tag
        let changedSince = try received?.hashesOfRetries(tag) { Self.rows(of: $0, among: stored, tag) }
        for (time, hash) in changedSince ?? [] { stored[time, default: []].insert(hash) }
        return Self.rows(of: entries, among: stored, tag)
    }

    private static func rows(of entries: PushedEntries, among stored: [Timestamp: Set<String>], _ tag: RedactionTag)
        -> [UInt32]
    {
        entries.streams.flatMap { stream in
            stream.rows.filter { row in
                guard let hashes = stored[entries.columns.timestamps[row]] else { return false }
                return hashes.contains(tag.hash(ofRow: row, in: entries.columns, labels: stream.labels))
            }.map { UInt32($0) }
        }
    }

    func afterAgeRules(_ entries: PushedEntries, tenant: String) async throws(StorageError) -> PushedEntries? {
        guard let ageRules, let age = ageRules.configured(tenant).first?.age,
            let oldest = entries.columns.timestamps.min(), oldest < clock.now().saturatingSubtract(age)
        else { return nil }
        return try await Blocking.runUnderBudget { [self] () throws(StorageError) -> PushedEntries? in
            let due = ageRules.due(tenant).filter { $0.time.contains(oldest) }
            let keyed = try due.map { (rewrite) throws(StorageError) in try ageRules.keyed(rewrite, of: tenant) }
            return try applying(keyed, to: entries, tenant: tenant)
        }.get()
    }

    /// - Parameter isLastChance: their requests are processed, so they cannot wait for other redactions.
    func applying(_ rewrites: [KeyedRewrite], to entries: PushedEntries, tenant: String, isLastChance: Bool = false)
        throws(StorageError) -> PushedEntries?
    {
        var result: PushedEntries?
        let concerned = rewrites.filter { entries.columns.timestamps.contains(where: $0.rewrite.time.contains) }
        for step in KeyedRewrite.steps(concerned) {
            var edited = result ?? entries
            var pending = pending(tenant)
            if isLastChance { pending.redactions = [] }
            do {
                try step.apply(to: &edited, pending: pending)
            } catch is Rewrite.Conflict {
                // They are stored as they came, and masked with their segment.
                continue
            } catch { throw Self.failure(error) }
            if edited != entries { result = edited }
        }
        return result
    }

    /// The engine's messages may quote an entry.
    private static func failure(_ error: any Error) -> StorageError {
        let cause = (error as? StorageError)?.message ?? "the rules have exceeded a limit"
        return StorageError(.unavailable, "cannot apply redactions and ingest rules to late entries: \(cause)")
    }
}
