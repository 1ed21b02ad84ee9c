import IngestRules
import LogModel
import LogRetention
import LokiAPI

/// What one tenant may do, ready for use: made once when the configuration is read, shared by all requests.
public final class TenantLimits: Sendable {
    /// Where the retention period is set.
    public enum PeriodSource: String, Sendable { case configuration, stored, file }

    /// Of its sections `limits` and `retention` count here.
    public let config: Config
    let retentionStreams: [RetentionStream]
    public let periodSource: PeriodSource
    public let otlp: OTLPConfig
    public let validator: PushValidator
    public let attributes: OTLPAttributes
    public let retention: RetentionRules
    public let ingestRules: IngestRuleSet
    /// The ingest rules with `after`, by age.
    public let ageRules: [Rewrite]

    var ageFingerprints: [String] { ageRules.map(\.fingerprint) }
    public var limits: Config.Limits { config.limits }

    /// - Parameter periodSource: a period of 0 in the overrides file exempts the tenant from the size limit.
    /// - Throws: ``RegexError`` for a pattern that cannot be compiled.
    init(
        _ config: Config, retentionStreams: [RetentionStream] = [], periodSource: PeriodSource = .configuration,
        otlp: OTLPConfig = OTLPConfig(), ingestRules: IngestRuleSet = IngestRuleSet([]), ageRules: [Rewrite] = []
    ) throws(RegexError) {
        self.ingestRules = ingestRules
        self.ageRules = ageRules
        self.config = config
        self.retentionStreams = retentionStreams
        self.periodSource = periodSource
        self.otlp = otlp
        attributes = try OTLPAttributes(otlp)
        let rules = try RetentionRules(period: config.retention.period, streams: retentionStreams)
        validator = PushValidator(config.limits.push) { rules.period(of: $0) }
        let keepsForever = periodSource == .file && config.retention.period == 0
        retention = try keepsForever ? rules.keepingOthersForever() : rules
    }

    init(_ other: TenantLimits, ingestRules: IngestRuleSet) {
        config = other.config
        retentionStreams = other.retentionStreams
        periodSource = other.periodSource
        otlp = other.otlp
        validator = other.validator
        attributes = other.attributes
        retention = other.retention
        ageRules = other.ageRules
        self.ingestRules = ingestRules
    }
}

extension Config.Limits {
    /// Limits that leave any others unchanged in ``strictest(_:)``.
    static let unlimited: Config.Limits = {
        var limits = Config.Limits()
        limits.maxEntriesLimitPerQuery = 0
        limits.maxQueryLength = 0
        limits.maxQuerySeries = 0
        limits.maxQueryMemory = 0
        limits.maxStreamsMatchersPerQuery = 0
        limits.volumeMaxSeries = 0
        limits.queryTimeout = 0
        return limits
    }()

    /// What a query over the data of two tenants is held against: of each limit the smaller one.
    func strictest(_ other: Config.Limits) -> Config.Limits {
        func smaller<T: BinaryInteger>(_ path: KeyPath<Config.Limits, T>) -> T {
            let (a, b) = (self[keyPath: path], other[keyPath: path])
            // 0 is no limit.
            return a == 0 ? b : b == 0 ? a : min(a, b)
        }
        var limits = self
        limits.maxEntriesLimitPerQuery = smaller(\.maxEntriesLimitPerQuery)
        limits.maxQueryLength = smaller(\.maxQueryLength)
        limits.maxQueryRange = smaller(\.maxQueryRange)
        limits.maxQueryLookback = smaller(\.maxQueryLookback)
        limits.maxQuerySeries = smaller(\.maxQuerySeries)
        limits.maxQueryBytesRead = smaller(\.maxQueryBytesRead)
        limits.maxQueryMemory = smaller(\.maxQueryMemory)
        limits.maxStreamsMatchersPerQuery = smaller(\.maxStreamsMatchersPerQuery)
        limits.volumeEnabled = volumeEnabled && other.volumeEnabled
        limits.volumeMaxSeries = smaller(\.volumeMaxSeries)
        limits.queryTimeout = smaller(\.queryTimeout)
        limits.requiredLabels += other.requiredLabels.filter { !requiredLabels.contains($0) }
        limits.minimumLabelsNumber = max(minimumLabelsNumber, other.minimumLabelsNumber)
        limits.blockedQueries += other.blockedQueries
        limits.areQueriesDisabled = areQueriesDisabled || other.areQueriesDisabled
        return limits
    }
}
