import LogEngine
import LogModel
import LogQL

/// What a rule with `new_errors` needs to send events.
public struct ErrorSource: Sendable {
    /// Calls ``ErrorReading/completed(from:)`` with a snapshot of the tenant.
    public typealias Reader = @Sendable (ErrorReading) async throws -> ErrorReading

    let read: Reader
    let start: ErrorRuleStart
    let interval: Int64
    /// Returns the routes and silences of this moment.
    let planner: @Sendable () -> NotificationPlanner

    public init(
        start: ErrorRuleStart, interval: Int64, read: @escaping Reader,
        planner: @escaping @Sendable () -> NotificationPlanner
    ) {
        self.start = start
        self.interval = interval
        self.read = read
        self.planner = planner
    }
}

/// The part of an evaluation that runs as a query.
public struct ErrorReading: Sendable {
    public let query: LogQuery
    let start: ErrorRuleStart
    let clock: WallClock
    /// Nil before the rule's first reading.
    var ledger: ErrorLedger?
    var news: [ErrorNews] = []

    public func completed(from store: any StoredErrors) async throws(QueryError) -> ErrorReading {
        let now = clock.now()
        var current = ledger ?? ErrorLedger(start, store: store.outline, at: now)
        let news = try await current.read(query, from: store, at: now)
        return ErrorReading(query: query, start: start, clock: clock, ledger: current, news: news)
    }
}
