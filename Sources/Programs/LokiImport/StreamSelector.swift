import LogModel

/// Builds selectors for streams, from the labels that LogQL can name.
enum StreamSelector {
    /// Leaves out Loki's own streams. Loki returns no lines, and no error, for a selector that names `__aggregated_metric__`.
    static let userStreams = #" | __aggregated_metric__!~".+" | __pattern__!~".+""#
    private static let patternBytesMax = 4096

    /// A push accepts these as label names, but some version of Loki parses none of them as one, in any case.
    private static let keywords: Set<String> = [
        "and", "bool", "by", "decolorize", "distinct", "drop", "group_left", "group_right", "ignoring", "json", "keep", "label_format",
        "line_format", "logfmt", "of", "offset", "on", "or", "pattern", "regexp", "unless", "unpack", "unwrap", "variants", "without",
    ]

    static func isSelectable(_ name: String) -> Bool {
        let isIdentifier = name.first?.isNumber == false && name.allSatisfy { $0.isLetter || $0.isNumber || $0 == "_" }
        return isIdentifier && !keywords.contains(name.lowercased()) && !name.hasPrefix("__error")
    }

    /// The labels that selectors tell a stream by. Shards of a stream, and streams that differ only in a keyword, have the same.
    static func key(_ labels: Labels) -> Labels {
        Labels(labels.pairs.filter { isSelectable($0.name) && !$0.value.isEmpty && !ImportedRow.internalLabels.contains($0.name) })
    }

    /// Matches the streams, and others with a combination of their values.
    ///
    /// - Parameters:
    ///   - keys: not empty, and all with the same label names.
    ///   - absent: labels that a stream must not have.
    static func matching(_ keys: [Labels], absent: [String] = []) -> String {
        let valuesByName = Dictionary(grouping: Set(keys.flatMap(\.pairs)).sorted(), by: \.name)
        let matchers = valuesByName.sorted { $0.key < $1.key }.map { name, labels in
            let pattern = labels.map { ImportedRow.regex($0.value) }.joined(separator: "|")
            // A server replaces invalid bytes in its response, so they cannot be searched for.
            if pattern.utf8.count > patternBytesMax || pattern.unicodeScalars.contains("\u{FFFD}") { return name + #"=~"(?s).+""# }
            return labels.count == 1 ? name + "=" + GoQuote.quoted(labels[0].value) : name + "=~" + GoQuote.quoted(pattern)
        }
        return "{" + (matchers + absent.map { $0 + #"="""# }).joined(separator: ",") + "}"
    }

    /// `{job=~".+",service_name=""}`: one selector for each label, with the streams that have none of the earlier ones.
    static func partition(by labels: [String]) -> [String] {
        let names = labels.filter(isSelectable)
        return names.indices.map { index in
            let matchers = [names[index] + #"=~".+""#] + names[..<index].map { $0 + #"="""# }
            return "{" + matchers.joined(separator: ",") + "}" + userStreams
        }
    }
}
