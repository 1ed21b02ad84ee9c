import LogCatalog
import LogStorage
import Logging
import ServerSupport
import Synchronization

/// Runs a ``DeletePass`` whenever something may be due.
public final class DeleteWorker: Sendable {
    private let requests: DeleteRequests
    let pass: DeletePass
    private let stopping: Stopping
    private let tasks = Mutex<[Task<Void, Never>]>([])

    private final class Stopping: Sendable { let isOn = Atomic(false) }

    public init(
        _ requests: DeleteRequests, store: LogStore, queries: QueryService, log: Logger,
        flushOthers: @escaping @Sendable () -> [OtherServer] = { [] },
        purgeJournal: @escaping @Sendable () throws -> Void = {}
    ) {
        let stopping = Stopping()
        (self.requests, self.stopping) = (requests, stopping)
        pass = DeletePass(
            requests: requests, store: store, flushOthers: flushOthers, isStopping: { stopping.isOn.load(ordering: .relaxed) }, log: log,
            clearResults: { queries.clearResultCache() }, purgeJournal: purgeJournal)
    }

    /// - Parameter interval: nanoseconds between two looks at what has become due.
    public func start(interval: Int64) {
        let clock = Task { [requests] in
            while (try? await Task.sleep(for: .nanoseconds(interval))) != nil { requests.wake() }
        }
        let work = Task { [requests, stopping, pass] in
            for await _ in requests.arrivals {
                if stopping.isOn.load(ordering: .relaxed) { break }
                await Blocking.runDedicated { () throws(Never) in pass.run() }.get()
            }
        }
        tasks.withLock { $0 = [clock, work] }
    }

    /// Returns when nothing is under way any more: the store may be closed then.
    public func stop() async {
        stopping.isOn.store(true, ordering: .relaxed)
        requests.stopWaiting()
        let running = tasks.withLock { $0 }
        running.first?.cancel()
        for task in running { await task.value }
    }
}
