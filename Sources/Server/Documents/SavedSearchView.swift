import LogModel
import LogQL

/// The saved searches or dashboards of a tenant that one caller may see and change.
///
/// A search may quote log text. So a caller with a label policy sees only those that were saved under the same policy, and LogQL that
/// evidently reads no other streams.
public struct SavedSearchView: Sendable {
    public let tenant: String
    let kind: SavedSearch.Kind
    let policy: String
    private let covers: @Sendable ([Matcher]) -> Bool

    /// - Parameters:
    ///   - policy: identifies the caller's label policy; empty without one.
    ///   - covers: whether the policy allows every stream of a selector.
    public init(_ tenant: String, kind: SavedSearch.Kind, policy: String, covers: @escaping @Sendable ([Matcher]) -> Bool) {
        self.tenant = tenant
        self.kind = kind
        self.policy = policy
        self.covers = covers
    }

    var showsAll: Bool { policy.isEmpty }

    public func mayChange(_ search: SavedSearch) -> Bool { showsAll || search.policy == policy }

    func shows(_ search: SavedSearch) -> Bool {
        mayChange(search) || !search.queries.isEmpty && search.queries.allSatisfy(isCovered)
    }

    private func isCovered(_ text: String) -> Bool {
        let query: Query
        do throws(SyntaxError) { query = try Query(parsing: text) } catch { return false }
        let logs =
            switch query {
            case .log(let log): [log]
            case .metric(let metric): metric.rangeAggregations.map(\.log)
            }
        return !logs.isEmpty && logs.flatMap(\.withSubqueries).allSatisfy { covers($0.matchers) }
    }
}
