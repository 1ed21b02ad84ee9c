/// Counts of what detection has found.
public struct DetectionCounts: Equatable, Sendable {
    public var entries = 0
    public var json = 0
    public var logfmt = 0
    public var timestamps = 0
    /// Timestamps that were read in the default zone.
    public var timestampsWithoutZone = 0
    public var levels = 0
    public var traceIDs = 0
    public var multilineEntries = 0

    /// `3 entries (3 text), 2 with a timestamp, 3 with a level, 0 with a trace ID, 1 with several lines`
    public var summary: String {
        let syntaxes = [(entries - json - logfmt, "text"), (json, "JSON"), (logfmt, "logfmt")].filter { $0.0 > 0 }.map { "\($0) \($1)" }
        let zones = timestampsWithoutZone > 0 ? " (\(timestampsWithoutZone) without a time zone)" : ""
        return "\(entries) \(entries == 1 ? "entry" : "entries") (\(syntaxes.joined(separator: ", "))), "
            + "\(timestamps) with a timestamp\(zones), \(levels) with a level, \(traceIDs) with a trace ID, "
            + "\(multilineEntries) with several lines"
    }
}
