import IngestRules
import LogModel
import LogQL
import LogRetention
import Ruler
import Rules
import ServerConfig

/// Points to a step of docs/how-to/upgrade.md that concerns only some configurations.
struct UpgradeNote: Sendable {
    /// The last release from which an upgrade needs the step.
    let release: String
    let subject: String
    let applies: @Sendable (Installation) -> Bool

    /// The settings, with the contents of the files that they name.
    struct Installation {
        let config: Config
        let tenants: [TenantLimits]
        let receivers: [Receiver]
        let rules: [Rule]
        /// The store has no credentials although the settings require them.
        let lacksCredentials: Bool
        let writesAuditLog: Bool
    }

    private static let all = [
        UpgradeNote(
            release: "0.2.0", subject: "the prefix labels/ in the bucket's policy",
            applies: hasBucket),
        UpgradeNote(
            release: "0.2.0", subject: "retention pauses at first",
            applies: pausesRetention),
        UpgradeNote(
            release: "0.2.0", subject: "/ready as a liveness probe",
            applies: isCluster),
        UpgradeNote(
            release: "0.2.0", subject: "the default of s3.connections_max",
            applies: { hasBucket($0) && $0.config.s3.connectionsMax == 16 }),
        UpgradeNote(
            release: "0.3.0", subject: "disk space for the audit log",
            applies: { $0.writesAuditLog }),
        UpgradeNote(
            release: "0.3.0", subject: "retention.size_max with lines kept forever",
            applies: exemptsLinesFromSizeLimit),
        UpgradeNote(
            release: "0.4.0", subject: "single sign-on roles may match more users",
            applies: { $0.config.oidc.isOn }),
        UpgradeNote(
            release: "0.4.0", subject: "aud in single sign-on roles",
            applies: { $0.config.oidc.isOn && !$0.config.oidc.audiences.isEmpty }),
        UpgradeNote(
            release: "0.4.0", subject: "rules with the label sigyn_paused",
            applies: { $0.rules.contains(where: \.isPaused) }),
        UpgradeNote(
            release: "0.4.0", subject: "redaction with all presets masks more",
            applies: { $0.tenants.contains(where: \.ingestRules.redacts) }),
        UpgradeNote(
            release: "0.4.0",
            subject: "receivers without a name",
            applies: { !$0.receivers.allSatisfy(\.isNamed) }),
        UpgradeNote(
            release: "0.5.0", subject: "new features need all nodes upgraded",
            applies: isCluster),
        UpgradeNote(
            release: "0.5.0",
            subject: "ingest rules on fields or levels",
            applies: { $0.ingestSelectors.contains(where: readsDetectedFields) }),
        UpgradeNote(
            release: "0.5.0",
            subject: "alerting and recording rules on fields or levels",
            applies: { $0.rules.map(\.expression).contains(where: readsDetectedFields) }),
        UpgradeNote(
            release: "0.5.0",
            subject: "selectors that name aws_cloudwatch",
            applies: selectsCloudWatch),
        UpgradeNote(
            release: "0.5.0",
            subject: "the prefixes ids/ and error-index/ in the bucket's policy",
            applies: hasBucket),
        UpgradeNote(
            release: "0.5.0",
            subject: "the severity of self-alerts",
            applies: { $0.receivers.contains(where: \.takesAlerts) }),
        UpgradeNote(
            release: "0.5.0",
            subject: "PagerDuty receivers without group_by",
            applies: { $0.receivers.contains(where: \.limitsIncidents) }),
        UpgradeNote(
            release: "0.5.0", subject: "your copy of errors.yaml",
            applies: { $0.rules.contains(where: isEarlierErrorRule) }),
        UpgradeNote(
            release: "0.5.0", subject: "your copy of aws.yaml",
            applies: { $0.rules.contains(where: isEarlierAWSRule) }),
        UpgradeNote(
            release: "0.6.0",
            subject: "ingest rules that keep errors by level delete stack traces",
            applies: { $0.tenants.contains { !$0.rulesSparingErrorsByLevel.isEmpty } }),
        UpgradeNote(
            release: "0.6.0",
            subject: "rules that count by level, without `| errors`, miss stack traces",
            applies: { $0.rules.contains(where: countsErrorsByLevel) }),
        UpgradeNote(
            release: "0.8.0", subject: "a server without credentials is closed",
            applies: { $0.lacksCredentials }),
    ]

    /// Returns the notes that concern an installation, as YAML comments.
    static func comments(for installation: Installation) -> String {
        let notes = all.filter { $0.applies(installation) }
        if notes.isEmpty { return "\n# Before an upgrade, read docs/how-to/upgrade.md.\n" }
        let heading =
            "\n# Upgrade notes for these settings; docs/how-to/upgrade.md has all steps.\n"
        return heading + notes.map { "# From \($0.release) or earlier: \($0.subject).\n" }.joined()
    }

    private static func hasBucket(_ installation: Installation) -> Bool {
        installation.config.storage.store.hasPrefix("s3://")
    }

    private static func isCluster(_ installation: Installation) -> Bool {
        !installation.config.catalog.store.isEmpty
    }

    private static func readsDetectedFields(_ query: String) -> Bool {
        query.contains(/\|\s*(autoparse|search|errors)|detected_level/)
    }

    private static func selectsCloudWatch(_ installation: Installation) -> Bool {
        let retentionRules = installation.tenants.flatMap(\.retention.rules)
        var selectors = retentionRules.flatMap(\.matching.matchers).map(\.value)
        selectors += installation.ingestSelectors
        // The aws.yaml of 0.5.0 and 0.6.0 names it in this rule.
        selectors += installation.rules.filter { $0.name != "LogsStopped" }.map(\.expression)
        return selectors.contains { $0.contains("aws_cloudwatch") }
    }

    private static func pausesRetention(_ installation: Installation) -> Bool {
        let settings = installation.config.retention
        if settings.gracePeriod == 0 { return false }
        if settings.sizeMax > 0 { return true }
        return installation.tenants.map(\.retention).contains { retention in
            retention.period > 0 || retention.rules.contains { $0.period > 0 }
        }
    }

    private static func exemptsLinesFromSizeLimit(_ installation: Installation) -> Bool {
        if installation.config.retention.sizeMax == 0 { return false }
        return installation.tenants.flatMap(\.retention.rules).contains { $0.period == 0 }
    }

    private static func isEarlierErrorRule(_ rule: Rule) -> Bool {
        rule.name == "NewError" && !rule.expression.contains("new_errors")
    }

    private static func countsErrorsByLevel(_ rule: Rule) -> Bool {
        rule.expression.contains(/detected_level\s*=~?\s*["`][^"`]*error/)
    }

    private static func isEarlierAWSRule(_ rule: Rule) -> Bool {
        let watchesAWS = rule.name == "LogsStopped" && rule.expression.contains(#"job=~"aws_.+""#)
        return watchesAWS && rule.condition == nil && !rule.expression.contains("aws_cloudwatch")
    }
}

extension UpgradeNote.Installation {
    /// Blocks on the disk.
    init(_ context: ServerContext) throws(ConfigError) {
        config = context.loaded.config
        tenants = context.tenants.all
        receivers = try [Receiver](config.ruler)
        rules = Ruler.ruleFiles(config).rules
        lacksCredentials = config.requiresAccounts && !context.access.isSetUp
        writesAuditLog = context.audit.isOn
    }

    /// The selectors of all ingest rules, with or without `after`, as LogQL.
    fileprivate var ingestSelectors: [String] {
        let atIngestion = tenants.flatMap(\.ingestRules.rules)
        let atAge = tenants.flatMap(\.ageRules).flatMap(\.rules)
        return (atIngestion + atAge).compactMap { $0.selector?.query.description }
    }
}
