import APIParameters
import LogEngine
import LogModel
import LogQL
import LokiAPI
import Rules

extension DeleteParameters {
    /// Returns the request limited to what a scope reaches. The limit becomes part of its query, so every release carries it out alike.
    ///
    /// - Throws: ``APIError`` 403 if one query cannot express that, or if nothing is left.
    public func limited(to scope: AccessScope, tenant: String, now: Timestamp) throws(APIError) -> DeleteParameters {
        let lookback = scope.identity.lookback
        if lookback > 0 && start < now.saturatingSubtract(lookback) {
            throw APIError(
                403, "cannot delete lines older than the credential's max_query_lookback (\(DurationText.prometheus(lookback)))\n")
        }
        let policy = scope.streams(of: tenant)
        if policy.allowsAll { return self }
        var log = try DeleteRequests.tombstone(query, start, end).query
        // An aggregation may have dropped a label, so only those that the results must have show whose they are.
        let ofResults = (policy.narrowing(log.matchers) ?? log.matchers).ofRequiredLabels
        guard InternalStream.selected(by: log.matchers).isEmpty || policy.covers(ofResults) else {
            let selectors = (policy.selectors ?? []).joined(separator: " or ")
            throw APIError(
                403, "cannot delete series or alert history: the selector needs an allowed value of each label of \(selectors)\n")
        }
        if policy.covers(log.matchers) { return self }
        guard let narrowed = policy.narrowing(log.matchers) else {
            let selectors = (policy.selectors ?? []).joined(separator: " or ")
            throw APIError(403, "cannot delete outside the allowed streams: the selector needs the matchers of \(selectors)\n")
        }
        log.matchers = narrowed
        var limited = self
        limited.query = Query.log(log).description
        return limited
    }
}
