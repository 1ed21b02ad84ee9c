/// The tree of a term of a plain search.
indirect enum SearchExpression: Sendable {
    case leaf(Alternative)
    case error(ErrorTerm)
    case extract(ExtractTerm)
    case not(SearchExpression)
    /// Without parts, it holds for every line.
    case all([SearchExpression])
    case any([SearchExpression])

    init(allOf parts: [SearchExpression]) { self = parts.count == 1 ? parts[0] : .all(parts) }

    init(anyOf parts: [SearchExpression]) { self = parts.count == 1 ? parts[0] : .any(parts) }

    /// The leaves, each with the negations above it applied.
    var leaves: [Alternative] {
        switch self {
        case .leaf(let alternative): [alternative]
        case .error, .extract: []
        case .not(let inner): inner.leaves.map(\.negated)
        case .all(let parts), .any(let parts): parts.flatMap(\.leaves)
        }
    }

    /// Whether it tests more than words.
    var hasCondition: Bool {
        if case .error = self { return true }
        if case .extract = self { return true }
        return leaves.contains { $0.field != nil || $0.words.isEmpty }
    }
}
