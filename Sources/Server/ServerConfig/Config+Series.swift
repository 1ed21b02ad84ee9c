import LogModel
import LogRetention
import LokiAPI

/// The tenants in which storage keeps the internal streams of a tenant. No client can name them.
public enum InternalTenant: String, CaseIterable, Sendable {
    case series
    /// Copies of the samples in the last five minutes of these periods, for charts over a long range.
    case hourEnds = "hour-ends"
    case sixHourEnds = "six-hour-ends"
    case alertHistory = "alerts"

    public var kind: InternalStream { self == .alertHistory ? .alertHistory : .series }

    public func name(of owner: String) -> String { "\(RetentionPolicy.internalPrefix)\(rawValue)/\(owner)" }

    public static func isInternal(_ tenant: String) -> Bool { RetentionPolicy.isInternal(tenant) }

    /// Returns any other tenant as it is.
    public static func owner(of tenant: String) -> String {
        isInternal(tenant) ? String(tenant.split(separator: "/", maxSplits: 2).last ?? "") : tenant
    }
}

extension Config {
    public struct Series: Sendable, Equatable {
        /// Any 13 months.
        public var retentionPeriod: Int64 = 397 * UTCDay.nanoseconds
        public var countMax = 10_000
    }

    /// The settings of the internal tenants. A pushed sample is stored exactly as a recorded one is, whatever its age.
    var ofInternalStreams: Config {
        var config = self
        config.retention.period = series.retentionPeriod
        config.limits.maxStoredBytes = 0
        config.limits.dailyIngestionQuota = 0
        config.limits.enforcedLabels = []
        config.limits.push.repairEntries = false
        config.limits.push.rejectOldSamples = false
        config.limits.push.discoverServiceName = []
        config.limits.push.discoverLogLevels = false
        config.limits.push.keepDuplicateEntries = false
        config.limits.push.maxLabelNamesPerSeries = max(limits.push.maxLabelNamesPerSeries, 64)
        return config
    }
}

extension SettingsTable {
    static let series: [Setting<Config>] = [
        Setting(
            key: "series.retention_period", kind: .duration(\.series.retentionPeriod, in: 0...Int64.max),
            meaning: "Retention period of series and alert history, which the `retention` settings do not affect. 0 keeps them forever."),
        Setting(
            key: "series.count_max", kind: .count(\.series.countMax, in: 0...10_000_000),
            meaning: "Maximum series of a tenant with samples on one UTC day or the day before. 0 disables the limit."),
    ]
}
