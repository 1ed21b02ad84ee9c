/// One field of `sort`.
public struct SortKey: Equatable, Sendable {
    public var name: String
    public var isDescending: Bool

    public init(name: String, isDescending: Bool = false) {
        self.name = name
        self.isDescending = isDescending
    }
}

/// `request in ({job="db"} |= "deadlock" | logfmt)`.
public struct Subquery: Equatable, Sendable {
    /// The field, in the outer and in the inner query.
    public var name: String
    public var query: LogQuery

    public init(name: String, query: LogQuery) {
        self.name = name
        self.query = query
    }
}

extension SortKey: CustomStringConvertible {
    /// `took desc`
    public var description: String { name.asLabelName + (isDescending ? " desc" : "") }
}

extension Stage {
    /// Whether its result for one line depends on the other lines of the query's time range.
    public var needsWholeRange: Bool {
        switch self {
        case .sort, .distinct, .subquery: true
        default: false
        }
    }

    public var isSort: Bool { if case .sort = self { true } else { false } }

    public var isElements: Bool { if case .elements = self { true } else { false } }

    public var isDistinct: Bool { if case .distinct = self { true } else { false } }

    public var subquery: Subquery? { if case .subquery(let subquery) = self { subquery } else { nil } }
}

extension LogQuery {
    /// Nil if the query has no `sort`.
    public var sortKeys: [SortKey]? {
        for case .sort(let keys) in stages { return keys }
        return nil
    }

    /// The first `sort`, `distinct` or `in`. A query that has one changes its result when its time range is cut.
    public var wholeRangeStage: Stage? { stages.first(where: \.needsWholeRange) }

    /// The query and all its subqueries, however deeply they are nested.
    public var withSubqueries: [LogQuery] { [self] + stages.compactMap(\.subquery).flatMap(\.query.withSubqueries) }

    public var withoutSort: LogQuery { LogQuery(matchers: matchers, stages: stages.filter { !$0.isSort }) }

    /// - Parameter place: where lines are handled one by one, such as "a tail".
    /// - Throws: if the query has a ``wholeRangeStage``.
    public func checkSingleLines(in place: String) throws(SyntaxError) {
        guard let stage = wholeRangeStage else { return }
        throw SyntaxError(.request, "cannot use `\(stage)` in \(place): `sort`, `distinct` and `in` need all lines of a time range")
    }
}

extension Query {
    /// Every selector with its stages, those of subqueries included.
    public var logQueries: [LogQuery] {
        switch self {
        case .log(let log): log.withSubqueries
        case .metric(let metric): metric.rangeAggregations.flatMap(\.log.withSubqueries)
        }
    }
}
