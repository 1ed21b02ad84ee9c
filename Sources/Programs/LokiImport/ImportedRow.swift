import LogModel
import LokiAPI

/// Undoes what a server has added to a line, so that it equals the copy that an agent has sent to the other server.
enum ImportedRow {
    /// Loki divides busy streams by the first two, and keeps its own statistics in streams with the others.
    static let internalLabels: Set = ["__stream_shard__", "__time_shard__", "__aggregated_metric__", "__pattern__"]

    /// The row as it was pushed, but with the discovered service name and level.
    static func pushed(_ row: LogRow) -> LogRow {
        // The import's queries parse nothing, but metadata named `__error__` or `__error_details__` is returned as parsed.
        let metadata =
            row.entry.parsed.isEmpty ? row.entry.structuredMetadata : Labels(row.entry.structuredMetadata.pairs + row.entry.parsed.pairs)
        // Without query sharding, Loki repeats the metadata among the labels.
        let labels = Labels(row.labels.pairs.filter { !internalLabels.contains($0.name) && metadata[$0.name] != $0.value })
        var entry = ResultEntry(time: row.entry.time, line: row.entry.line)
        // A response renames metadata that has the name of a label.
        entry.structuredMetadata = Labels(
            metadata.pairs.map { pair in
                let name = String(pair.name.dropLast("_extracted".count))
                return pair.name.hasSuffix("_extracted") && labels.has(name) ? Label(name, pair.value) : pair
            })
        return LogRow(labels: labels, entry: entry)
    }

    /// Without a service name that a server may have discovered, as two servers may do that differently.
    static func agentLabels(_ labels: Labels) -> Labels {
        let others = labels.pairs.filter { $0.name != "service_name" }
        let name = labels["service_name"]
        return !others.isEmpty && (name == "unknown_service" || others.contains { $0.value == name }) ? Labels(others) : labels
    }

    static func agentMetadata(_ row: LogRow) -> Set<Label> {
        Set(row.entry.structuredMetadata.pairs.filter { $0.name != "detected_level" })
    }

    /// A regular expression for exactly this text.
    static func regex(_ text: String) -> String {
        text.unicodeScalars.map { #"\.+*?()|[]{}^$"#.unicodeScalars.contains($0) ? "\\\($0)" : "\($0)" }.joined()
    }
}
