import IngestRules
import LogModel
import LokiAPI
import ServerConfig

/// Applies a tenant's ingest rules to decoded entries, before validation and the WAL.
struct IngestHook: Sendable {
    /// What the rules did to one push.
    struct Receipt {
        fileprivate let tenant: String
        fileprivate let outcome: IngestRuleSet.Outcome

        /// Ascending.
        var droppedRows: [Int] { outcome.droppedRows }

        func received(_ original: PushedEntries, limits: TenantLimits) -> ReceivedPush? {
            ReceivedPush(original, rules: limits.ingestRules, outcome: outcome, validator: limits.validator)
        }
    }

    private let metrics: TenantMetrics

    init(_ context: ServerContext) { metrics = context.tenantMetrics }

    /// Whether the tenant has redaction rules, so that no error may quote its pushes.
    func redacts(_ limits: TenantLimits) -> Bool { limits.ingestRules.redacts }

    /// - Parameter earlier: what the rules did to lines before they were joined.
    func apply(to entries: inout PushedEntries, after earlier: [IngestRuleSet.Effect], tenant: String, limits: TenantLimits)
        throws(APIError)
        -> Receipt
    {
        var outcome = try limits.ingestRules.apply(to: &entries, validator: limits.validator)
        outcome.effects += earlier
        return Receipt(tenant: tenant, outcome: outcome)
    }

    /// Counts a push that the client will not send again.
    func count(_ receipt: Receipt) { metrics.applied(receipt.outcome.effects, to: receipt.tenant) }
}
