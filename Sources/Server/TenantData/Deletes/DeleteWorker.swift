import LogCatalog
import LogStorage
import Logging
import ServerSupport

/// Runs a ``DeletePass`` whenever something may be due.
public struct DeleteWorker: Sendable {
    let pass: DeletePass

    public init(
        _ requests: DeleteRequests, store: LogStore, queries: QueryService, log: Logger,
        flushOthers: @escaping @Sendable () -> [OtherServer] = { [] },
        purgeJournal: @escaping @Sendable () throws -> Void = {}
    ) {
        pass = DeletePass(
            requests: requests, store: store, flushOthers: flushOthers, isStopping: { requests.passes.isStopping }, log: log,
            clearResults: { queries.clearResultCache() }, purgeJournal: purgeJournal)
    }

    /// A stop waits for the running pass, so the store may be closed after it.
    public func start(interval: Int64) -> PeriodicTask { pass.requests.passes.start(every: interval, pass.run) }
}
