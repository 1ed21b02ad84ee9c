import IngestRules
import LogModel
import LogQL
import LokiAPI
import ServerSupport
import YAMLInput

/// The file of `limits.per_tenant_override_config`, in the shape of Loki's runtime configuration:
///
///     overrides:
///       team-a:
///         ingestion_rate_mb: 10
///         retention_period: 30d
///         retention_stream:
///           - {selector: '{env="dev"}', priority: 1, period: 24h}
///         otlp_config: {…}                     # see ``OTLPConfig``
///         ingest_rules: […]                    # see ``IngestRuleReader``
///     defaults: {…}                            # of every tenant, below its own; not in Loki's file
struct OverridesFile {
    /// What the file says of one tenant, on top of what holds without it.
    private struct Draft {
        var config: Config
        var retentionStreams: [RetentionStream] = []
        /// Whether the file sets the retention period, and not only `retention.period`.
        var hasRetentionPeriod = false
        var otlp = OTLPConfig()
        var ingestRules: [IngestRule] = []
        /// The keys whose value disables queries.
        var disablingKeys = Set<String>()
        var ignored = Set<String>()
        /// The keys that neither Loki nor Sigyn knows, each with its first place.
        var unknown: [String: String] = [:]
    }

    let name: String

    /// - Parameters:
    ///   - name: the path as the user gave it, for messages.
    ///   - config: what holds for a setting that the file does not give.
    /// - Throws: ``ConfigError`` for the first thing that is wrong, with its line.
    static func parse(_ yaml: String, name: String, over config: Config) throws(ConfigError) -> Overrides {
        try OverridesFile(name: name).read(yaml, over: config)
    }

    /// Parses the server's file. `generator > overrides.yaml` leaves it blank if the generator fails, so a blank file
    /// never replaces one that is not. At startup it is rejected only where pushes would lose their redaction.
    static func load(_ yaml: String, over config: Config, replacing previous: Overrides? = nil) throws(ConfigError) -> Overrides {
        let path = config.limits.perTenantOverrideConfig
        let overrides = try parse(yaml, name: path, over: config)
        if overrides.isBlank, previous?.isBlank == false || LoadMarkers(config).contains(LoadMarkers.overrides) {
            throw ConfigError(path, "the file is empty: to remove all overrides, write `overrides: {}`")
        }
        return overrides
    }

    private func read(_ yaml: String, over config: Config) throws(ConfigError) -> Overrides {
        var others = Draft(config: config)
        let root = try ConfigNode(parsing: yaml, file: name, example: "overrides: {}")
        let ignoredKeys = ["configs", "multi_kv_config"]
        let sections = try root.allowKeys(["overrides", "defaults"] + ignoredKeys)
        others.ignored = Set(ignoredKeys.filter { root[$0] != nil })
        if let defaults = root["defaults"] { try apply(defaults, to: &others) }
        var overrides = Overrides(config)
        overrides.isBlank = sections.allSatisfy { _, value in value.isNull }
        overrides.others = try finished(others, at: name)
        overrides.ignored = others.ignored
        var unknown = others.unknown
        if let tenants = root["overrides"], !tenants.isNull {
            for (tenant, node) in try tenants.entries(expected: "tenant IDs with their limits") {
                var draft = others
                try apply(node, to: &draft)
                overrides.tenants[try tenant.text()] = try finished(draft, at: tenant.place)
                overrides.ignored.formUnion(draft.ignored)
                unknown.merge(draft.unknown) { first, _ in first }
            }
        }
        overrides.mistakes = unknown.sorted { $0.key < $1.key }.map { key, place in
            "\(place): unknown limit `\(key)` has no effect, did you mean `\(LimitNames.nearest(to: key))`?"
        }
        for tenant in overrides.tenants.keys.sorted() where !TenantHeader.isPlainID(tenant) {
            overrides.mistakes.append("\(name): the overrides of `\(tenant)` have no effect: expected one tenant ID, or `defaults` for all")
        }
        let all = [overrides.others] + overrides.tenants.values
        let mistakes = all.flatMap(\.retentionStreams).compactMap(\.mistake) + all.flatMap(\.ruleMistakes)
        overrides.mistakes += Set(mistakes).sorted().map { "\(name): \($0)" }
        if !config.authEnabled, overrides.tenants.keys.contains(where: { $0 != TenantHeader.withoutAuthentication }) {
            overrides.mistakes.append("without auth_enabled, only the overrides of the tenant `fake` apply to requests (\(name))")
        }
        return overrides
    }

    private func finished(_ draft: Draft, at place: String) throws(ConfigError) -> TenantLimits {
        try IngestRuleReader.checkMetadata(of: draft.ingestRules, in: draft.config, at: place)
        do {
            let replacements = Set(draft.ingestRules.compactMap(\.replacement))
            let rules = draft.ingestRules.map { $0.sparing(replacements) }
            return try TenantLimits(
                draft.config, retentionStreams: draft.retentionStreams, periodSource: draft.hasRetentionPeriod ? .file : .configuration,
                otlp: draft.otlp, ingestRules: IngestRuleSet(rules), ageRules: try Rewrite.byAge(rules))
        } catch {
            throw ConfigError(place, "\(error)")
        }
    }

    private func apply(_ node: ConfigNode, to draft: inout Draft) throws(ConfigError) {
        if node.isNull { return }
        for (keyNode, value) in try node.entries(expected: "a mapping of limits") {
            let key = keyNode.string ?? ""
            switch key {
            case "retention_period":
                try set("retention.period", value, &draft.config)
                if !value.isNull { draft.hasRetentionPeriod = true }
            case "retention_stream": draft.retentionStreams = try value.list().map(stream)
            case "otlp_config": draft.otlp = try OTLPConfigNode.config(value, ignored: &draft.ignored)
            case "blocked_queries": draft.config.limits.blockedQueries = try value.list().map(BlockedQuery.init(reading:))
            case IngestRuleReader.key:
                // A tenant's rules add to the default ones, so that they cannot switch a redaction off.
                draft.ingestRules = try IngestRuleReader.rules(try value.list(), before: draft.ingestRules)
            case "after":
                // Without it, the rule would remove new lines.
                throw keyNode.error("`after` is a key of an ingest rule: indent it like the rule's `action`")
            case "max_query_parallelism", "tsdb_max_query_parallelism":
                // In Loki, 0 disables a tenant's queries. Other values count subqueries, which Sigyn does not have.
                if value.string == "0" { draft.disablingKeys.insert(key) } else { draft.disablingKeys.remove(key) }
                if value.string != "0" { draft.ignored.insert(key) }
                draft.config.limits.areQueriesDisabled = !draft.disablingKeys.isEmpty
            case "per_tenant_override_config", "per_tenant_override_period": draft.ignored.insert(key)
            default:
                guard SettingsTable.byKey["limits." + key] != nil else {
                    try checkSpelling(key, keyNode)
                    if IngestRuleReader.looksLikeRules(key: keyNode.yaml, value: value.yaml) {
                        throw keyNode.error("unknown key `\(key)`, did you mean `\(IngestRuleReader.key)`?")
                    }
                    if LimitNames.isLokiOnly(key) {
                        draft.ignored.insert(key)
                    } else if draft.unknown[key] == nil {
                        draft.unknown[key] = keyNode.place
                    }
                    continue
                }
                // Loki accepts -1, without a documented meaning.
                if value.string == "-1" {
                    draft.ignored.insert(key + "=-1")
                } else {
                    try set("limits." + key, value, &draft.config)
                }
            }
        }
    }

    /// Loki has over a hundred limits, and more with each release, so an unknown one is only a warning. A misspelled one is an error:
    /// without a tenant's retention period, its data could be deleted.
    private func checkSpelling(_ key: String, _ node: ConfigNode) throws(ConfigError) {
        let isRetention = key.lowercased().contains("retention") || key == "period"
        if let near = SettingText.nearest(to: key, in: LimitNames.supported, within: 2) ?? (isRetention ? "retention_period" : nil) {
            throw node.error("unknown key `\(key)`, did you mean `\(near)`?")
        }
    }

    private func set(_ key: String, _ node: ConfigNode, _ config: inout Config) throws(ConfigError) {
        guard let setting = SettingsTable.byKey[key] else { throw node.error("unknown key `\(key)`") }
        if node.isNull { return }
        if let problem = setting.set(try ConfigFile.value(node, of: setting), in: &config) {
            throw node.error(problem.replacing("retention.period", with: "retention_period"))
        }
    }

    /// `{selector: '{env="dev"}', priority: 1, period: 24h}`
    private func stream(_ node: ConfigNode) throws(ConfigError) -> RetentionStream {
        try node.allowKeys(["selector", "priority", "period"])
        guard let selector = node["selector"], let period = node["period"] else {
            throw node.error("a retention_stream rule needs a selector and a period")
        }
        let text = try selector.value(expected: #"a quoted selector such as '{env="dev"}'"#) { $0 }
        let matchers: [Matcher]
        do throws(SyntaxError) { matchers = try Query.parseMatchers(text) } catch {
            throw selector.invalid(expected: "one such as {env=\"dev\"} (\(error))")
        }
        return RetentionStream(
            selector: text, matchers: matchers,
            priority: try node["priority"]?.value(expected: "an integer") { Int($0) } ?? 0,
            period: try period.duration(atLeast: 0, expected: "a duration such as 24h or 30d"))
    }
}
