import IngestRules
import LogRetention

extension Config {
    /// Warnings about retention periods that are probably meant as months.
    public var monthMistakes: [String] {
        warnings([
            ("retention.period", retention.period),
            ("audit.retention_period", audit.retentionPeriod),
            ("series.retention_period", series.retentionPeriod),
        ])
    }
}

extension TenantLimits {
    /// Warnings about retention periods and ages that are probably meant as months.
    var monthMistakes: [String] {
        let streams = retentionStreams.map {
            ("the retention_stream rule `\($0.selector)`", $0.period)
        }
        let rules = ageRules.flatMap(\.rules).map {
            ("`after` of the ingest rule `\($0.name)`", $0.age ?? 0)
        }
        return warnings([("retention_period", config.retention.period)] + streams + rules)
    }
}

private func warnings(_ lifetimes: [(String, Int64)]) -> [String] {
    lifetimes.compactMap { name, lifetime in
        MonthMistake.warning(lifetime).map { "in \(name), \($0)" }
    }
}
