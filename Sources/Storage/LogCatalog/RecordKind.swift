/// The kinds of ``CatalogRecord`` that this release understands (docs/format/records.md).
///
/// To store a new kind of state, add a case and create a `DocumentTable` for it.
public enum RecordKind: String, CaseIterable, Sendable {
    case agentReport = "agent_report"
    case credential
    case dashboard
    case importedRange = "imported_range"
    case ingestedUsage = "ingested_usage"
    case passiveCopy = "passive_copy"
    case queriedUsage = "queried_usage"
    case receiver
    case redaction
    case resolvedError = "resolved_error"
    case resolvedVariant = "resolved_variant"
    case restore
    case retentionHistory = "retention_history"
    case rewriteKey = "rewrite_key"
    case rewriteProgress = "rewrite_progress"
    case ruleAuthors = "rule_authors"
    case savedSearch = "saved_search"
    case secretUse = "secret_use"
    case seenError = "seen_error"
    case selfAlerts = "self_alerts"
    case serviceActivity = "service_activity"
    case session
    case silence
    case volumeSettings = "volume_settings"

    /// The newest version. It and all earlier ones are read.
    public var version: Int { self == .credential ? 2 : 1 }

    /// Whether a release that ignored such a record could lose, duplicate or reveal lines.
    public var mustUnderstand: Bool {
        switch self {
        case .credential, .passiveCopy, .redaction, .retentionHistory, .rewriteKey,
            .volumeSettings:
            true
        case .agentReport, .dashboard, .importedRange, .ingestedUsage, .queriedUsage, .receiver,
            .resolvedError, .resolvedVariant, .restore, .rewriteProgress, .ruleAuthors,
            .savedSearch, .secretUse, .seenError, .selfAlerts, .serviceActivity, .session, .silence:
            false
        }
    }
}
