import LogModel
import LogParsing

/// The journal of systemd.
package struct JournalOptions: SourceType {
    /// Nil: that of this machine.
    var path: String?
    /// At the first start: older entries are left out.
    var maxAgeSeconds = 7.0 * 3600
    var matches: [String] = []
    var isJSON = false
    var relabeling = RelabelConfigs()
    var positionsFrom: String?

    package init() {}

    package static let type = "journal"
    package static let meaning =
        "Reads the systemd journal. `unit` and `severity` become labels; `boot`, `host`, `proc` and `identifier` become metadata."
    package static let settings: [Setting<JournalOptions>] =
        [
            Setting("path", .text, \.path, "Journal directory, instead of this machine's journal."),
            Setting("max_age", .seconds, \.maxAgeSeconds, "Maximum age of entries to ship on the first start."),
            Setting(
                "matches", .texts, \.matches,
                "Journal matches, such as `_SYSTEMD_UNIT=nginx.service`. Matches on one field are combined with OR, and different fields with AND."
            ),
            Setting("json", .flag, \.isJSON, "Ships all fields as a JSON object instead of only the message."),
            Setting(
                "positions_from", .text, \.positionsFrom,
                "Promtail's `positions.yaml`: the first start continues after the job of this name."),
        ]
        + RelabelConfigs.settings(
            "`__journal_FIELD` in lowercase, and `__journal_priority_keyword`", builtin: "the labels and metadata above"
        ).map {
            $0.at(\.relabeling)
        }

    package mutating func check(_ section: Section) throws(ConfigError) {
        for match in matches {
            let field = match.utf8.prefix { $0 != UInt8(ascii: "=") }
            guard field.count < match.utf8.count, !field.isEmpty, !match.hasPrefix("__"),
                field.allSatisfy({ $0 == UInt8(ascii: "_") || (0x41...0x5A).contains($0) || (0x30...0x39).contains($0) })
            else {
                throw section.error(
                    "matches", "has the invalid match `\(match)`: expected an uppercase FIELD=value, such as _SYSTEMD_UNIT=nginx.service")
            }
        }
    }

    package var format: FormatOptions { FormatOptions() }
    package var hasOwnTimes: Bool { true }
    package var summary: String { "the journal\(path.map { " in \($0)" } ?? "")" }

    package func backfillLabeler(_ flow: SourceFlow) -> BackfillLabeler {
        { [labels = flow.baseLabels] _ in BackfillLabels(labels, builtin: ["unit", "severity"], relabeling: relabeling) }
    }

    package func open(_ place: SourcePlace) throws -> any Source { try JournalSource(self, place) }
}
