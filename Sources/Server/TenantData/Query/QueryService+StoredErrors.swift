import LogCatalog
import LogEngine
import LogModel
import LogQL
import LogScan
import LogSnapshots
import LokiAPI
import WorkScheduling

extension QueryService {
    /// Lets a rule with `new_errors` read the errors of its selector, all from one snapshot.
    public func withErrors<Value: Sendable>(
        matching matchers: [Matcher], over source: Source, in work: Work,
        _ body: @escaping @Sendable (any StoredErrors) async throws(QueryError) -> Value
    ) async throws(APIError) -> Value {
        let now = clock.now()
        let oldest = checks.oldest(now: now) ?? .min
        // Most of it comes from indexes, so the estimate is that for one line.
        let sample = LogQueryRequest(
            query: LogQuery(matchers: matchers), time: TimeRange(first: now, last: now), limit: 1)
        let checked = try check(sample, origin: .derived)
        let demand = RowDemand(matchers, in: .all, .lines)
        return try await measured([checked], demand, source, work) {
            (engine, input) async throws(QueryError) in
            guard let tenant = input.data?.tenants.first else {
                throw QueryError(.badRequest, "cannot watch series or alert history for new errors")
            }
            return try await engine.withErrors(
                of: input.snapshot, outline: tenant.outline, oldest: oldest, body)
        }.0
    }
}

extension QueryData.Tenant {
    fileprivate var outline: StoreOutline {
        var outline = StoreOutline()
        outline.history = stored.history
        outline.additions = stored.additions
        outline.dayBytes = stored.dayBytes
        outline.unflushed = stored.unflushedTimes
        outline.edition = StoreSnapshot.errorEdition
        let records = requests.map(\.record)
        outline.erasures = Self.hash(of: records.filter { $0.kind == .delete }.map(\.id))
        let redactions = records.filter { $0.kind == .redaction }
        if !redactions.isEmpty {
            outline.redactions = Self.hash(of: redactions.map { "\($0.id)/\($0.state.rawValue)" })
        }
        outline.redacted = redactions.map { TimeRange(first: $0.start, last: $0.end) }
        outline.maskedBefore = maskedBefore
        return outline
    }

    private static func hash(of ids: [String]) -> String {
        Hex.text(Array(CryptoHash.sha256.digest(Array(ids.sorted().joined().utf8)).prefix(8)))
    }
}
