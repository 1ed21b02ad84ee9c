/// `sort`, `distinct` and `in`. Their words are not reserved: they are recognized only where Loki's grammar allows no second name.
extension Parser {
    /// Each `distinct` and `in` reads the time range once more.
    static let extraScansMax = 16

    /// Parses the stage that stands here if it is one of the three.
    mutating func wholeRangeStage() throws(SyntaxError) -> Stage? {
        if current == .word(.sort) && following == .word(.by) { throw unexpected(["`sort` without `by`, as in `| sort took desc`"]) }
        guard case .identifier = current, case .identifier = following else { return nil }
        if isSubquery(at: 1) { return .subquery(try subquery()) }
        if take(name: "sort") { return .sort(try sortKeys()) }
        guard take(name: "distinct") else { return nil }
        try countScan()
        var names = [try identifier()]
        while take(.comma) { names.append(try identifier()) }
        return .distinct(names)
    }

    /// Whether `in (` stands so many tokens ahead.
    func isSubquery(at offset: Int) -> Bool { token(at: offset).isName("in") && token(at: offset + 1) == .word(.openParen) }

    private mutating func subquery() throws(SyntaxError) -> Subquery {
        try countScan()
        let name = try identifier()
        advance()
        try expect(.openParen)
        let matchers = try selector(expected: ["{", #"a filter such as `name=~"a|b"` instead of `in`"#])
        let stages = try nested { (parser) throws(SyntaxError) in try parser.pipeline(in: .logQuery) }
        try expect(.closeParen)
        let query = LogQuery(matchers: matchers, stages: stages)
        note(LogQueryCheck.fault(in: query))
        return Subquery(name: name, query: query)
    }

    /// `took desc, path asc`
    private mutating func sortKeys() throws(SyntaxError) -> [SortKey] {
        var keys: [SortKey] = []
        repeat {
            let name = try fieldName()
            let isDescending = take(name: "desc")
            if !isDescending { _ = take(name: "asc") }
            if case .identifier = current { throw unexpected(["asc", "desc", ","]) }
            keys.append(SortKey(name: name, isDescending: isDescending))
        } while take(.comma)
        return keys
    }

    private mutating func countScan() throws(SyntaxError) {
        extraScans += 1
        if extraScans > Self.extraScansMax { throw .meaning("the query has more than \(Self.extraScansMax) `distinct` and `in` stages") }
    }
}
