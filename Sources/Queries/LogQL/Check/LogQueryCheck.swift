import LogModel

/// What a selector with its stages must fulfil.
enum LogQueryCheck {
    static let emptyCompatible = """
        queries require at least one regexp or equality matcher that does not have an empty-compatible value. For instance, \
        app=~".*" does not meet this requirement, but app=~".+" will
        """

    /// Loki rejects it. Plain search needs it where streams get no service name.
    private static let allStreams = Matcher("service_name", .matches, ".*")

    /// The first fault: of the selector, then of the stages in order.
    static func fault(in query: LogQuery) -> SyntaxError? {
        if !query.matchers.contains(where: { $0 == allStreams || refusesEmpty($0) }) { return .meaning(emptyCompatible) }
        for stage in query.stages {
            if let fault = StageCheck.fault(in: stage) { return fault }
        }
        if query.stages.count(where: \.isSort) > 1 {
            return .meaning("a query can have only one `sort`: list its fields, as in `sort a, b`")
        }
        return nil
    }

    /// Whether streams without the label are left out: whatever the operator, only then the index narrows the search.
    private static func refusesEmpty(_ matcher: Matcher) -> Bool { (try? LabelMatching([matcher]).holds(0, "")) == false }
}
