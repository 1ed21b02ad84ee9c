import IngestRules
import LogEngine
import LogModel
import LogStorage
import ServerSupport

/// Treats a late entry as its stored copy was treated, so that a retry or an import neither brings text
/// back nor doubles a line. Each method returns nil if the entries stay as they are.
extension DeleteRequests {
    func afterRedactions(_ entries: PushedEntries, received: ReceivedPush?, tenant: String)
        async throws(StorageError) -> PushedEntries?
    {
        let ranges =
            redactions(tenant).map(\.time) + (ageRules?.approaching(tenant) ?? []).map(\.time)
        guard ranges.contains(where: entries.hasEntries) else { return nil }
        let result = await Blocking.runUnderBudget { [self] () throws -> PushedEntries? in
            try applyingRedactions(to: entries, received: received, tenant: tenant)
        }
        do { return try result.get() } catch { throw Self.failure(error) }
    }

    /// Leaves out retries, and applies the processed requests to the rest. Blocks.
    func applyingRedactions(
        to entries: PushedEntries, received: ReceivedPush? = nil, tenant: String
    )
        throws -> PushedEntries?
    {
        let retries = try retries(among: entries, received: received, tenant: tenant)
        let others = retries.isEmpty ? nil : entries.removing(retries)
        let redactions = redactions(tenant).filter { entries.hasEntries(in: $0.time) }
        let rewrites = try redactions.compactMap { try $0.rewrite(ofLate: others ?? entries) }
        return try applying(rewrites, to: others ?? entries, tenant: tenant, isLastChance: true)
            ?? others
    }

    func afterAgeRules(_ entries: PushedEntries, tenant: String) async throws(StorageError)
        -> PushedEntries?
    {
        guard let ageRules, let age = ageRules.configured(tenant).first?.age,
            let oldest = entries.columns.timestamps.min(),
            oldest < clock.now().saturatingSubtract(age)
        else { return nil }
        return try await Blocking.runUnderBudget {
            [self] () throws(StorageError) -> PushedEntries? in
            let due = ageRules.due(tenant).filter { $0.time.contains(oldest) }
            let keyed = try due.map { (rewrite) throws(StorageError) in
                try ageRules.keyed(rewrite, of: tenant)
            }
            return try applying(keyed, to: entries, tenant: tenant)
        }.get()
    }

    /// - Parameter isLastChance: their requests are processed, so they cannot wait for other redactions.
    func applying(
        _ rewrites: [KeyedRewrite], to entries: PushedEntries, tenant: String,
        isLastChance: Bool = false
    )
        throws(StorageError) -> PushedEntries?
    {
        var result: PushedEntries?
        let concerned = rewrites.filter { entries.hasEntries(in: $0.rewrite.time) }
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
        return StorageError(
            .unavailable, "cannot apply redactions and ingest rules to late entries: \(cause)")
    }
}
