import Delivery
import LogModel
import Logging

/// Log lines for an operator on stderr: `2026-08-20T10:00:00Z info ready port=3100 data=data`.
public struct StandardErrorLog: LogHandler, Sendable {
    public var metadata: Logger.Metadata = [:]
    private let threshold: LogThreshold
    /// Of a logger that was told a level of its own.
    private var ownLevel: Logger.Level?

    public init(_ threshold: LogThreshold) { self.threshold = threshold }

    public var logLevel: Logger.Level {
        get { ownLevel ?? threshold.level }
        set { ownLevel = newValue }
    }

    public subscript(metadataKey key: String) -> Logger.Metadata.Value? {
        get { metadata[key] }
        set { metadata[key] = newValue }
    }

    public func log(event: LogEvent) {
        var merged = metadata.merging(event.metadata ?? [:]) { $1 }
        if let error = event.error { merged["error"] = merged["error"] ?? "\(error)" }
        let values = merged.sorted { $0.key < $1.key }.map { ($0.key, "\($0.value)") }
        let text = Self.line(time: WallClock.system.now(), level: "\(event.level)", message: "\(event.message)", values: values)
        LogOutput.standardError.write(text)
    }

    /// From now on, messages are dropped and counted while stderr is not read.
    public static func startQueue() {
        LogOutput.standardError.startQueue { count in
            let message = "log messages were dropped, because stderr did not accept them"
            return line(time: WallClock.system.now(), level: "warning", message: message, values: [("count", "\(count)")])
        }
    }

    public static func write(to page: inout MetricsPage) {
        page.counter(
            "sigyn_log_messages_dropped_total", "Messages of the server's own log that were dropped, because stderr did not accept them.",
            LogOutput.standardError.droppedCount)
    }

    static func line(time: Timestamp, level: String, message: String, values: [(name: String, value: String)]) -> String {
        let pairs = values.map { name, value in " \(name)=" + (needsQuotes(value) ? GoQuote.quoted(value) : value) }
        return "\(RFC3339.text(time)) \(level) \(message)\(pairs.joined())\n"
    }

    private static func needsQuotes(_ value: String) -> Bool {
        value.isEmpty || value.utf8.contains { $0 <= 0x20 || $0 == UInt8(ascii: "\"") || $0 == UInt8(ascii: "=") || $0 == 0x7F }
    }
}
