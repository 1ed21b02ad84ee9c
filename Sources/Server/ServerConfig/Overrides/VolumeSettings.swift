import IngestRules
import LogModel
import ServerSupport

/// The retention period and the rules that an administrator has set for a tenant over the API.
public struct VolumeSettings: Equatable, Codable, Sendable {
    private enum CodingKeys: String, CodingKey {
        case retentionPeriod = "retention"
        case rules
    }

    /// An ingest rule that drops or samples new lines.
    public struct Rule: Equatable, Codable, Sendable {
        private enum CodingKeys: String, CodingKey {
            case isEnabled = "enabled"
            case settings, author, updated
        }

        /// The keys of the overrides file that it may have.
        public static let keys = ["name", "action", "selector", "rate", "by"]

        public var settings: [String: [String]]
        public var isEnabled = true
        public var author: String
        public var updated: Timestamp

        public var name: String { settings["name"]?.first ?? "" }

        public init(settings: [String: [String]], author: String, updated: Timestamp) {
            self.settings = settings
            self.author = author
            self.updated = updated
        }

        /// Has the checks of a rule in the overrides file.
        public func compiled() throws(ConfigError) -> IngestRule {
            let rule = try IngestRuleReader.preview(
                Self.keys.compactMap { key in settings[key].map { (key, $0) } })
            guard rule.action.kind != .redact else {
                throw ConfigError("rule", "invalid action: expected drop or sample")
            }
            return rule
        }
    }

    /// In nanoseconds; 0 keeps lines at any age, and nil leaves it to `retention.period`.
    public var retentionPeriod: Int64?
    public var rules: [Rule] = []

    public init() {}

    /// Reads a period with the checks of `retention.period`.
    public static func retentionPeriod(parsing text: String) throws(ConfigError) -> Int64 {
        var config = Config()
        guard let setting = SettingsTable.byKey["retention.period"]
        else { preconditionFailure("the setting retention.period is missing") }
        if let problem = setting.set(text, in: &config) {
            throw ConfigError("period", problem)
        }
        return config.retention.period
    }
}

extension TenantLimits {
    /// Returns these limits with stored settings. The overrides file takes precedence: its period
    /// stays, and its rules come first, so that they can exempt lines.
    public func adding(_ settings: VolumeSettings) throws(ConfigError) -> TenantLimits {
        var rules = ingestRules.rules
        let all = rules + ageRules.flatMap(\.rules)
        let replacements = Set(all.compactMap(\.replacement))
        var names = Set(all.map(\.name))
        for stored in settings.rules where stored.isEnabled {
            var rule = try stored.compiled().sparing(replacements)
            rule.isStored = true
            guard names.insert(rule.name).inserted else {
                throw ConfigError("rule", "duplicate ingest rule name `\(rule.name)`")
            }
            rules.append(rule)
        }
        try IngestRuleReader.checkCount(names.count)
        try IngestRuleReader.checkMetadata(of: rules, in: config, at: "rule")
        var config = config
        let period = periodSource == .file ? nil : settings.retentionPeriod
        config.retention.period = period ?? config.retention.period
        // Pushes stay rejected while a new redaction rule cannot be loaded.
        let set = ingestRules.isInvalid ? ingestRules : IngestRuleSet(rules)
        do {
            return try TenantLimits(
                config, retentionStreams: retentionStreams,
                periodSource: period == nil ? periodSource : .stored, otlp: otlp, ingestRules: set,
                ageRules: ageRules)
        } catch { throw ConfigError("rule", "\(error)") }
    }
}

extension Overrides {
    /// Returns these limits with the stored settings of some tenants. If a tenant's rules do not
    /// fit the file, none of them applies, and `storedMistakes` says so.
    func adding(_ stored: [String: VolumeSettings]) -> Overrides {
        var result = self
        for (tenant, var settings) in stored {
            do {
                result.tenants[tenant] = try limits(of: tenant).adding(settings)
            } catch {
                result.storedMistakes[tenant] =
                    "no rule that was applied over the API is active: \(error.problem)"
                settings.rules = []
                do { result.tenants[tenant] = try limits(of: tenant).adding(settings) } catch {
                    preconditionFailure("valid limits cannot take a period: \(error)")
                }
            }
        }
        return result
    }

    /// By tenant, the names of the stored rules that drop or sample lines.
    public var storedRules: [(tenant: String, name: String)] {
        tenants.sorted { $0.key < $1.key }.flatMap { tenant, limits in
            limits.ingestRules.rules.filter(\.isStored).map { (tenant, $0.name) }
        }
    }
}
