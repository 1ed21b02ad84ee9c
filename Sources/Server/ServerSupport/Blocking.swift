import LogModel
import Synchronization

/// Runs calls that wait for a disk or a peer away from Swift's cooperative pool and from the threads of queries.
public enum Blocking {
    private struct Queue {
        var threads = 0
        var waiting: [@Sendable () -> Void] = []
    }

    private static let threadsMax = 64
    private static let queue = Mutex(Queue())

    /// Runs `body` on one of at most `threadsMax` threads; further calls wait for one.
    public static func run<T: Sendable, E: Error>(_ body: @escaping @Sendable () throws(E) -> T) async -> Result<T, E> {
        await run(body, on: enqueue)
    }

    /// The same under the current budget, for calls that end with it.
    public static func runUnderBudget<T: Sendable, E: Error>(_ body: @escaping @Sendable () throws(E) -> T) async -> Result<T, E> {
        let budget = Budget.current
        return await run { () throws(E) in try Budget.$current.withValue(budget) { Result(catching: body) }.get() }
    }

    /// Waits for a read of the catalog, and gives up long before its client does.
    public static func waitForCatalog(_ read: @escaping @Sendable () throws(StorageError) -> Void) async -> Result<Void, StorageError> {
        await Budget.$current.withValue(Budget(timeout: 5 * .nanosecondsPerSecond)) { await runUnderBudget(read) }
    }

    /// Runs `body` on a thread of its own: for what exists once and must not wait, such as the heartbeat or closing the store.
    public static func runDedicated<T: Sendable, E: Error>(_ body: @escaping @Sendable () throws(E) -> T) async -> Result<T, E> {
        await run(body, on: OwnThread.start)
    }

    /// Blocks the thread of a ``PeriodicTask`` until an asynchronous step has returned.
    public static func wait<T: Sendable>(for body: @escaping @Sendable () async -> T) -> T {
        let result = Monitor<T?>(nil)
        Task {
            let value = await body()
            result.change { $0 = .some(value) }
        }
        guard let value = result.wait({ $0 }) else { preconditionFailure("a wait without a timeout has ended") }
        return value
    }

    private static func run<T: Sendable, E: Error>(
        _ body: @escaping @Sendable () throws(E) -> T, on start: (@escaping @Sendable () -> Void) -> Void
    ) async -> Result<T, E> {
        await withUnsafeContinuation { continuation in start { continuation.resume(returning: Result(catching: body)) } }
    }

    private static func enqueue(_ job: @escaping @Sendable () -> Void) {
        let hasThread = queue.withLock { queue in
            if queue.threads < threadsMax {
                queue.threads += 1
                return true
            }
            queue.waiting.append(job)
            return false
        }
        guard hasThread else { return }
        OwnThread.start {
            job()
            while let job = next() { job() }
        }
    }

    /// Nil ends the calling thread.
    private static func next() -> (@Sendable () -> Void)? {
        queue.withLock { queue in
            if !queue.waiting.isEmpty { return queue.waiting.removeFirst() }
            queue.threads -= 1
            return nil
        }
    }
}
