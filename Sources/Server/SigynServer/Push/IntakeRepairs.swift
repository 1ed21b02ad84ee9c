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
}
