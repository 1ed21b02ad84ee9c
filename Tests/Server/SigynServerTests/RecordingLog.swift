import Logging
import Synchronization

/// Keeps each message with its level and the values of its metadata.
struct RecordingLog: LogHandler {
    final class Lines: Sendable {
        let lines = Mutex<[String]>([])
    }

    var metadata: Logger.Metadata = [:]
    var logLevel = Logger.Level.trace
    let kept: Lines

    subscript(metadataKey key: String) -> Logger.Metadata.Value? {
        get { metadata[key] }
        set { metadata[key] = newValue }
    }

    func log(event: LogEvent) {
        let values = (event.metadata ?? [:]).values.map { "\($0)" }.sorted().joined(separator: " ")
        kept.lines.withLock { $0.append("\(event.level) \(event.message) \(values)") }
    }
}
