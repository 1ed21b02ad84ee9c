import LogQL

extension PlainSearch {
    /// What `| limit`, `| sort @timestamp` and `| fields` request. LogQL cannot say it, so the
    /// client that lists the lines applies it.
    public struct Listing: Sendable {
        public var limit: Int?
        public var isOldestFirst: Bool?
        /// Empty for whole lines.
        public var fields: [FieldName] = []

        /// The names of the fields, for titles and for `--fields`.
        public var columns: [String] { fields.map(\.title) }
    }

    /// The column that has the whole line.
    static let lineField = "__line__"

    public var listing: Listing {
        var listing = Listing()
        for case .command(let command) in terms.map(\.content) {
            switch command {
            case .limit(let count): listing.limit = min(count, listing.limit ?? .max)
            case .order(let isOldestFirst): listing.isOldestFirst = isOldestFirst
            case .columns(let names, let replacesEarlier):
                let kept = replacesEarlier ? [] : listing.fields
                listing.fields = kept + names.filter { !kept.map(\.label).contains($0.label) }
            case .filter, .parse, .sort: break
            }
        }
        if listing.columns == [Self.lineField] { listing.fields = [] }
        return listing
    }

    /// The fields of `sort` and `fields`, which have no effect on `stats`.
    func listedFields() throws(SyntaxError) -> [FieldName] {
        var names = listing.fields.filter { $0.label != Self.lineField }
        for content in terms.map(\.content) {
            if case .command(.sort(let keys)) = content { names += keys.map(\.field) }
            guard case .stages(let text) = content else { continue }
            for case .sort(let keys) in try Self.stages(text) {
                names += keys.map { FieldName($0.name, hasServiceNames: hasServiceNames) }
            }
        }
        return names
    }

    /// Whether a pipeline has commands of Logs Insights, and so is not LogQL.
    public static func hasCommands(_ text: String) -> Bool {
        let terms = (try? PlainSearch(parsing: text))?.terms ?? []
        return terms.contains { if case .command = $0.content { true } else { false } }
    }

    /// Returns the listing of a query; the default for LogQL, or for a search that is rejected.
    public static func listing(for text: String) -> Listing {
        guard isPlain(text), StatsSearch(text) == nil, let search = try? PlainSearch(parsing: text)
        else { return Listing() }
        return search.listing
    }
}
