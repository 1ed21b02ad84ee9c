import LogModel

/// Converts the comment `# sigyn-source`, which the alert dialog wrote up to 0.6.0, to the comment
/// of a search rule (docs/format/rules.md). The LogQL stays.
public enum DialogRuleMigration {
    private static let prefix = "# sigyn-source "
    private static let termNames = [
        "service_name": "service", "detected_level": "level", "service": "@service",
        "level": "@level",
    ]

    /// Returns any other expression as it is, and also one that was edited by hand.
    ///
    /// - Parameter hash: returns the hash of LogQL that both comments have.
    public static func expression(_ stored: String, hash: (String) -> String) -> String {
        guard stored.hasPrefix(prefix), let end = stored.firstIndex(of: "\n") else { return stored }
        let comment = stored[..<end].dropFirst(prefix.count)
        var query = String(stored[end...].dropFirst())
        // A YAML block adds a line feed.
        while !comment.hasPrefix(hash(query)) && query.last == "\n" { query.removeLast() }
        let checksum = hash(query) + " "
        guard comment.hasPrefix(checksum) else { return stored }
        do {
            let source = try JSONValue(parsing: String(comment.dropFirst(checksum.count)))
            return "# sigyn-search \(checksum)\(condition(source, query: query).text)\n\(query)"
        } catch { return stored }
    }

    private static func condition(_ source: JSONValue, query: String) -> JSONValue {
        let window = source["window"] ?? .null
        let sign = source["op"]?.string
        let search = source["search"]?.string ?? ""
        let variable = /\[\s*\$__(?:auto|interval|rate_interval|range)\s*\]/
        if search.replacing(variable, with: "[\(window.string ?? "")]") == query {
            return .members([("search", .text(search)), ("window", window)])
        }
        guard sign == ">" || sign == "<",
            let limit = source["threshold"].flatMap({ Double($0.text) })
        else { return .members([("search", .text(query)), ("window", window)]) }
        var groups = source["groups"]?.array?.compactMap { $0["name"]?.string } ?? []
        // Before `stats`, the dialog stored the names of labels.
        if source["series"] == nil { groups = groups.map { termNames[$0] ?? $0 } }
        let threshold = literal(limit, unit: source["measure"]?["unit"]?.string ?? "")
        return JSONValue.members([
            ("search", .text(search)), ("window", window),
            ("by", .array(groups.map(JSONValue.text))),
            (sign == ">" ? "above" : "below", .text(threshold)),
        ])
        .setting("measure", to: source["measure"]?["text"])
        .setting("min_count", to: source["denominator"]?.string == nil ? nil : source["minimum"])
    }

    private static func literal(_ value: Double, unit: String) -> String {
        let number = GoNumber.plain(value)
        switch unit {
        case "percentunit": return GoNumber.plain(Double(number + "e2") ?? value * 100) + "%"
        case "bytes": return number + "B"
        case "s", "ms", "µs", "ns": return number + unit
        default: return number
        }
    }
}
