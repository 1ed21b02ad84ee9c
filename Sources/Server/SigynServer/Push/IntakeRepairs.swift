import IngestRules
import LogModel
import LogQL
import LogRetention
import LokiAPI
import ServerConfig
import ServerSupport
import TenantData

/// Gives the repairs of pushes what they need from the server (decision 0112).
struct IntakeRepairs: Sendable {
    let zones = LocalZones()
    private let arrivals = ArrivalTimes()
    private let access: AccessControl
    private let metadataBytesMax: Int

    init(_ context: ServerContext) {
        access = context.access
        metadataBytesMax = context.loaded.config.server.pushDecodedMax
    }

    func context(tenant: String, identity: Identity, limits: TenantLimits) -> RepairContext {
        RepairContext(tenant: tenant, arrivals: arrivals, metadataBytesMax: metadataBytesMax) {
            // Readers too: without its label, a stream would match `{secret!="true"}`.
            let managed = access.accounts?.snapshot.credentials.all.map(\.identity) ?? []
            let identities = [identity] + access.grants.map(\.identity) + managed
            let ruleSelectors = limits.ageRules.flatMap(\.rules).compactMap(\.selector)
            let matchers =
                identities.flatMap { $0.streams(of: tenant).matchers }
                + limits.retention.rules.flatMap(\.matching.matchers)
                + ruleSelectors.flatMap(\.query.matchers)
            return Set(matchers.map(\.name) + limits.limits.enforcedLabels)
        }
    }

    /// Returns the labels with which some streams of a masked push are stored.
    ///
    /// It omits those that the sender may not write: the response must tell nothing about them.
    func storedLabels(
        of positions: [Int], in masked: PushedEntries, tenant: String, identity: Identity,
        limits: TenantLimits
    ) -> [(position: Int, stored: StoredLabels)] {
        let context = context(tenant: tenant, identity: identity, limits: limits)
        let policy = identity.streams(of: tenant)
        let streams = positions.map { position in
            let labels = masked.streams[position].labels
            let stored = StoredLabels(of: labels, validator: limits.validator, context: context)
            return (position: position, stored: stored)
        }
        return streams.filter { policy.allowsWriting($0.stored.labels, beside: []) }
    }
}

extension TenantLimits {
    /// Returns the entries with each line masked by itself, to compare them with stored ones.
    func masked(_ entries: PushedEntries) throws(APIError) -> PushedEntries {
        guard ingestRules.redacts else { return entries }
        var masked = entries
        let rows = [Bool](repeating: true, count: entries.count)
        _ = try ingestRules.mask(&masked, rows: rows, validator: validator)
        return masked
    }
}
