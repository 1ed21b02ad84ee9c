import LogEngine
import LogModel
import LogQL

/// The part of an evaluation that runs as a query.
public struct ErrorReading: Sendable {
    public let query: LogQuery
    let start: ErrorRuleStart
    let clock: WallClock
    /// Nil before the rule's first reading.
    var ledger: ErrorLedger?
    var news: [ErrorNews] = []
    var relations: [ErrorID: RelatedErrors.Relation] = [:]
    /// The tenant's imports and restores.
    var imports: [ImportRange] = []

    public func completed(from store: any StoredErrors) async throws(QueryError) -> ErrorReading {
        let now = clock.now()
        let restores = ErrorRestores(imports, startMark: start.mark)
        var current = ledger ?? ErrorLedger(start, store: store.outline, after: restores, at: now)
        let news = try await current.read(query, from: store, after: restores, at: now)
        let related = RelatedErrors(ledger: current, query: query, store: store)
        return ErrorReading(
            query: query, start: start, clock: clock, ledger: current, news: news,
            relations: try await related.find(among: news, at: now))
    }
}

/// The restores and undos of a store. The lines that they have brought back are no arrivals.
struct ErrorRestores: Sendable {
    /// By the time of the restore, the timestamps of its lines.
    let times: [Timestamp: [TimeRange]]
    /// Whatever the store has added after this mark was pushed after the restores.
    let startMark: UInt64?

    init(_ imports: [ImportRange], startMark: UInt64?) {
        let restores = imports.filter { !$0.restored.isEmpty }.map { ($0.until, $0.restored) }
        times = Dictionary(restores, uniquingKeysWith: +)
        self.startMark = startMark
    }
}
