import LogModel
import LokiAPI

/// Which labels of a line are printed.
package struct LabelChoice {
    /// Nil: all.
    let included: Set<String>?
    let excluded: Set<String>
    /// Those that all lines of the first batch have.
    let omitsCommon: Bool
    let width: Int
    package private(set) var common: Set<Label>?

    package init(included: Set<String>? = nil, excluded: Set<String> = [], omitsCommon: Bool = false, width: Int = 0) {
        self.included = included
        self.excluded = excluded
        self.omitsCommon = omitsCommon
        self.width = width
    }

    mutating func notice(_ rows: [LogRow]) {
        guard omitsCommon, common == nil, let first = rows.first else { return }
        common = rows.reduce(Set(first.allLabels.pairs)) { $0.isEmpty ? $0 : $0.intersection($1.allLabels.pairs) }
    }

    func shown(_ labels: Labels) -> Labels {
        if included == nil && excluded.isEmpty && common == nil { return labels }
        return Labels(
            labels.pairs.filter { included?.contains($0.name) != false && !excluded.contains($0.name) && common?.contains($0) != true })
    }
}

extension LogRow {
    /// With metadata and parsed labels.
    package var allLabels: Labels {
        entry.structuredMetadata.isEmpty && entry.parsed.isEmpty
            ? labels : Labels(labels.pairs + entry.structuredMetadata.pairs + entry.parsed.pairs)
    }

    /// As the server has detected it or the application has labelled it, or else by the number that pino and bunyan write.
    func level(among labels: Labels) -> String? {
        let named = labels["detected_level"] ?? labels["level"]
        guard named == nil || named == "unknown" || Int(named ?? "") != nil else { return named }
        let written = entry.line.firstRange(of: #""level":"#.utf8).map {
            entry.line[$0.upperBound...].drop { $0 == 0x20 }.prefix { $0 &- 0x30 < 10 }
        }
        guard let number = Int(labels["level"] ?? "") ?? written.flatMap({ Int(String(decoding: $0, as: UTF8.self)) }) else { return named }
        // Below 8 it is a syslog severity.
        if (0..<8).contains(number) { return ["critical", "critical", "critical", "error", "warn", "info", "info", "debug"][number] }
        return (10..<70).contains(number) ? ["trace", "debug", "info", "warn", "error", "fatal"][number / 10 - 1] : named
    }
}
