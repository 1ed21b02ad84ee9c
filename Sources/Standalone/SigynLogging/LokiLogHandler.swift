import Logging

/// Hands every log statement to a ``LogShipper``; never blocks, never fails.
///
/// A value type, as swift-log asks: a copy has a level and metadata of its own. Metadata merge in the order handler, provider, statement.
public struct LokiLogHandler: LogHandler {
    public var logLevel: Logger.Level = .info
    public var metadata: Logger.Metadata = [:]
    public var metadataProvider: Logger.MetadataProvider?

    private let label: String
    private let shipper: LogShipper

    /// - Parameter label: the logger's name; shipped as the structured metadata `logger`.
    public init(label: String, shipper: LogShipper, metadataProvider: Logger.MetadataProvider? = nil) {
        self.label = label
        self.shipper = shipper
        self.metadataProvider = metadataProvider
    }

    public subscript(metadataKey key: String) -> Logger.Metadata.Value? {
        get { metadata[key] }
        set { metadata[key] = newValue }
    }

    public func log(event: LogEvent) {
        var merged = metadata
        if let metadataProvider { merged.merge(metadataProvider.get()) { _, new in new } }
        if let explicit = event.metadata { merged.merge(explicit) { _, new in new } }
        if let error = event.error { merged["error"] = merged["error"] ?? .string("\(error)") }
        merged["logger"] = merged["logger"] ?? .string(label)
        merged["source"] = merged["source"] ?? .string(event.source)
        merged["level"] = .string(Self.word(event.level))
        if event.level >= .error {
            merged["file"] = merged["file"] ?? .string("\(event.file):\(event.line)")
            merged["function"] = merged["function"] ?? .string(event.function)
        }
        shipper.take("\(event.message)", merged)
    }

    /// The word Grafana colours a line by.
    private static func word(_ level: Logger.Level) -> String {
        switch level {
        case .trace: "trace"
        case .debug: "debug"
        case .info, .notice: "info"
        case .warning: "warn"
        case .error: "error"
        case .critical: "critical"
        }
    }
}
