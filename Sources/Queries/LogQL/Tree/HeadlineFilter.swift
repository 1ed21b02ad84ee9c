import LogModel

/// `headline "KeyError: <_>"`, `headline not "…"`: applies the test of `|>` to an entry's headline.
public struct HeadlineFilter: Equatable, Sendable, CustomStringConvertible {
    public var pattern: String
    public var isNegative: Bool

    public init(_ pattern: String, isNegative: Bool = false) {
        self.pattern = pattern
        self.isNegative = isNegative
    }

    public var description: String {
        "headline " + (isNegative ? "not " : "") + GoQuote.quoted(pattern)
    }
}

extension Parser {
    mutating func headlineFilter() throws(SyntaxError) -> HeadlineFilter? {
        guard takeStage(named: "headline") else { return nil }
        let isNegative = take(name: "not")
        let pattern = try string()
        if let fault = PatternText(parsing: Array(pattern.utf8)).consecutiveFault {
            throw .meaning(fault)
        }
        return HeadlineFilter(pattern, isNegative: isNegative)
    }
}
