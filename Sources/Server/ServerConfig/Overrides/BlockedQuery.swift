import LogModel
import LogQL

/// One entry of Loki's `blocked_queries`. It blocks the queries that meet all of its conditions.
public struct BlockedQuery: Sendable, Equatable {
    public enum Kind: String, Sendable {
        case metric
        /// A log query with a line or label filter.
        case filter
        /// A log query without one.
        case limited
    }

    private var pattern = ""
    private var regex: Regex2?
    /// The pattern as a query, so that spaces and quotes make no difference.
    private var query: Query?
    private var hash: UInt32 = 0
    /// Empty: all.
    private var kinds: Set<Kind> = []
    /// Lowercase `key=value` pairs.
    private var tags: Set<String> = []

    public static func == (a: BlockedQuery, b: BlockedQuery) -> Bool {
        a.pattern == b.pattern && a.regex?.pattern == b.regex?.pattern && a.hash == b.hash
            && a.kinds == b.kinds && a.tags == b.tags
    }

    /// Loki's `query_hash`: the 32-bit FNV-1 hash of the text.
    public static func hash(of text: String) -> UInt32 {
        let offsetBasis: UInt32 = 2_166_136_261
        let prime: UInt32 = 16_777_619
        return text.utf8.reduce(offsetBasis) { ($0 &* prime) ^ UInt32($1) }
    }

    /// - Parameter tagsHeader: the request's `X-Query-Tags`.
    public func blocks(_ query: Query, text: String, tagsHeader: String?) -> Bool {
        guard kinds.isEmpty || kinds.contains(Self.kind(of: query)) else { return false }
        let given = (tagsHeader ?? "").lowercased().split(separator: ",").map { tag in
            tag.split(separator: "=").map { $0.trimmingSpaces() }.joined(separator: "=")
        }
        guard tags.isSubset(of: given) else { return false }
        if hash != 0 { return hash == Self.hash(of: text) }
        return pattern.isEmpty || pattern == text.trimmingSpaces() || self.query == query
            || regex?.matches(text) == true
    }

    public static func kind(of query: Query) -> Kind {
        guard case .log(let log) = query else { return .metric }
        let hasFilter = log.stages.contains { stage in
            switch stage {
            case .lineFilter, .labelFilter, .headline, .search, .outcomes: true
            default: false
            }
        }
        return hasFilter ? .filter : .limited
    }
}

extension BlockedQuery {
    /// Reads an entry of `blocked_queries` in the overrides file.
    init(reading node: ConfigNode) throws(ConfigError) {
        let fields = try node.allowKeys(["pattern", "regex", "hash", "types", "tags", "query_tags"])
        // An unquoted selector is a YAML mapping; as an empty pattern it would block every query.
        let text = try node["pattern"]?.value(expected: "a quoted query") { $0 }
        pattern = text?.trimmingSpaces() ?? ""
        hash = try node["hash"]?.value(expected: "a 32-bit query_hash") { UInt32($0) } ?? 0
        if let types = node["types"] { kinds = try Self.kinds(types) }
        for (key, value) in fields where key == "tags" || key == "query_tags" {
            let pairs = try value.entries(expected: "a mapping such as {source: grafana}")
            tags = Set(pairs.map { "\($0.string ?? "")=\($1.string ?? "")".lowercased() })
        }
        if try node["regex"]?.flag() == true {
            do throws(RegexError) { regex = try Regex2(pattern) } catch {
                throw node.error(error.description)
            }
        } else {
            // A pattern that is not a query still matches by its text.
            query = try? Query(parsing: pattern)
        }
    }

    private static func kinds(_ node: ConfigNode) throws(ConfigError) -> Set<Kind> {
        let list = try (node.elements ?? [node]).texts()
        var kinds = Set<Kind>()
        for word in list.joined(separator: ",").split(separator: ",") {
            guard let kind = Kind(rawValue: word.trimmingSpaces()) else {
                throw node.invalid(expected: "any of metric, filter and limited")
            }
            kinds.insert(kind)
        }
        return kinds
    }
}
