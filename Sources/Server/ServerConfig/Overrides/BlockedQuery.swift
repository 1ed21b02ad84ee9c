import LogModel
import LogQL
import YAMLInput
import Yams

/// One entry of Loki's `blocked_queries`. It blocks the queries that meet all of its conditions.
public struct BlockedQuery: Sendable, Equatable {
    public enum Kind: String, Sendable {
        case metric
        /// A log query with a line or label filter.
        case filter
        /// A log query without one.
        case limited
    }

    fileprivate var pattern = ""
    fileprivate var regex: Regex2?
    /// The pattern as a query, so that spaces and quotes make no difference.
    fileprivate var query: Query?
    fileprivate var hash: UInt32 = 0
    /// Empty: all.
    fileprivate var kinds: Set<Kind> = []
    /// Lowercase `key=value` pairs.
    fileprivate var tags: Set<String> = []

    public static func == (a: BlockedQuery, b: BlockedQuery) -> Bool {
        a.pattern == b.pattern && a.regex?.pattern == b.regex?.pattern && a.hash == b.hash && a.kinds == b.kinds && a.tags == b.tags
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
        return pattern.isEmpty || pattern == text.trimmingSpaces() || self.query == query || regex?.matches(text) == true
    }

    public static func kind(of query: Query) -> Kind {
        guard case .log(let log) = query else { return .metric }
        let hasFilter = log.stages.contains { stage in
            switch stage {
            case .lineFilter, .labelFilter, .search: true
            default: false
            }
        }
        return hasFilter ? .filter : .limited
    }
}

/// Reads `blocked_queries` of the overrides file.
struct BlockedQueryReader: ConfigNodeReader {
    let name: String

    func entry(_ node: Node) throws(ConfigError) -> BlockedQuery {
        var entry = BlockedQuery()
        var isRegex = false
        for (key, value) in try mapping(node, "blocked_queries must be a list of {pattern, regex, hash, types, tags}") {
            switch key.string {
            case "pattern":
                // An unquoted selector is a YAML mapping; as an empty pattern it would block every query.
                guard let pattern = value.scalar?.string else { throw error(value, "invalid pattern: expected a quoted query") }
                entry.pattern = pattern.trimmingSpaces()
            case "regex":
                guard let flag = SettingText.flag(value.string ?? "") else { throw error(value, "invalid regex: expected true or false") }
                isRegex = flag
            case "hash":
                guard let hash = UInt32(value.string ?? "") else { throw error(value, "invalid hash: expected a 32-bit query_hash") }
                entry.hash = hash
            case "types": entry.kinds = try kinds(value)
            case "tags", "query_tags": entry.tags = try tags(value)
            default: throw error(key, "unknown key `\(key.string ?? "")`; valid keys: pattern, regex, hash, types and tags")
            }
        }
        if isRegex {
            do throws(RegexError) { entry.regex = try Regex2(entry.pattern) } catch { throw self.error(node, error.description) }
        } else {
            // A pattern that is not a query still matches by its text.
            entry.query = try? Query(parsing: entry.pattern)
        }
        return entry
    }

    private func kinds(_ node: Node) throws(ConfigError) -> Set<BlockedQuery.Kind> {
        let list = node.sequence?.map { $0.string ?? "?" } ?? [node.string ?? "?"]
        var kinds = Set<BlockedQuery.Kind>()
        for word in list.joined(separator: ",").split(separator: ",") {
            guard let kind = BlockedQuery.Kind(rawValue: word.trimmingSpaces()) else {
                throw error(node, "invalid types: expected any of metric, filter and limited")
            }
            kinds.insert(kind)
        }
        return kinds
    }

    private func tags(_ node: Node) throws(ConfigError) -> Set<String> {
        let pairs = try mapping(node, "invalid tags: expected a mapping such as {source: grafana}")
        return Set(pairs.map { "\($0.key.string ?? "")=\($0.value.string ?? "")".lowercased() })
    }
}
