import LogModel
import LokiAPI
import Settings

extension SettingsTable {
    /// The limits that decide how pushed data becomes entries.
    static let entryLimits: [Setting<Config>] = [
        Setting(
            key: "limits.log_level_fields", kind: .list(\.limits.push.logLevelFields, of: fieldName),
            meaning: "Labels, metadata names and JSON or logfmt keys that state a line's level, in the order of precedence."),
        Setting(
            key: "limits.keep_duplicate_entries", kind: .flag(\.limits.push.keepDuplicateEntries),
            meaning:
                "Stores equal entries of one push a nanosecond apart, and a retried push once. With `false` they count once, as in Loki."),
        Setting(
            key: "limits.join_lines", kind: .flag(\.limits.push.joinLines),
            meaning:
                "Joins the lines of a stack trace, and the parts of a long line. With `false`, each pushed line is an entry, as in Loki."),
        Setting(
            key: "limits.bulk_message_fields", kind: .list(\.limits.push.documentFields.message, of: fieldName),
            meaning: "Fields of a `_bulk` document, of which the first one present is the line. Without one, the document is the line."),
        Setting(
            key: "limits.bulk_time_fields", kind: .list(\.limits.push.documentFields.time, of: fieldName),
            meaning: "Fields of a `_bulk` document, of which the first valid one is the timestamp. Without one, the arrival time is used."),
        Setting(
            key: "limits.bulk_label_fields", kind: .list(\.limits.push.documentFields.labels, of: labelField),
            meaning: "Fields of a `_bulk` document that become labels, each as `field` or `label=field`."),
    ]

    private static let fieldName = ValueKind<String>.checked("fields", expected: "a field name such as log.level") {
        DocumentFields.isField($0)
    }

    private static let labelField = ValueKind<String>.checked("fields", expected: "FIELD or LABEL=FIELD, such as host=host.name") {
        DocumentFields.isLabelField($0)
    }
}
