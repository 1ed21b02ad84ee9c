import LogModel

/// Logs that will never be stored.
struct Gap {
    /// The label `cause` of the metrics.
    enum Cause: String {
        case rotated, truncated, vacuumed, expired, overflow, corrupt, rejected, stranded
    }

    /// The label `unit` of the metrics.
    enum Unit: String {
        case lines, bytes, objects
        /// The length of the time range whose logs are missing.
        case seconds
    }

    var cause: Cause
    /// The file, log group or other thing whose logs are missing.
    var subject: String
    var error: String
    var remedy: String
    var size: Int64
    var unit: Unit
    /// False for an estimate. An estimate of 0 is unknown.
    var isExact = true

    /// Gaps with the same key add up.
    var key: String { "\(cause.rawValue) \(subject)" }

    /// `journald has removed entries before they were read (12 lines)`
    var text: String {
        if !isExact && size == 0 { return "\(error) (unknown size)" }
        let name = size == 1 ? unit.rawValue.dropLast() : unit.rawValue[...]
        return "\(error) (\(isExact ? "" : "about ")\(size) \(name))"
    }
}

/// Reports a source's gaps in the log, in the metrics, and to the server, which alerts.
struct GapReporter: Sendable {
    let source: String
    let health: SourceHealth
    let metrics: Metrics
    let say: @Sendable (String) -> Void

    func report(_ gap: Gap) {
        say("source \(source): \(gap.text)")
        record(gap)
    }

    /// Reports a gap that the caller logs.
    func record(_ gap: Gap) {
        let cause = ("cause", gap.cause.rawValue)
        metrics.add("logship_gaps_total", [cause, ("source", source)])
        metrics.add(
            "logship_gap_size_total", [cause, ("source", source), ("unit", gap.unit.rawValue)],
            Int(gap.size))
        health.record(gap)
    }
}
