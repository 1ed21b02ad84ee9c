import Dispatch
import LogEngine
import LogModel
import LogQL
import Synchronization

/// Runs queries over a few lines of text.
enum FuzzEngine {
    static func engine(parts: KeptParts? = nil) -> QueryEngine {
        var limits = QueryLimits()
        limits.memoryBytes = 64 << 20
        // A fuzzer's own watchdog is what judges time.
        limits.timeout = 0
        return QueryEngine(pool: pool, parallelism: 1, limits: limits, parts: parts)
    }

    /// The caller waits, and may do so on a thread of Swift's own pool: the query must need none of those.
    private static let pool = WorkerPool(threads: 1)

    /// How the plain evaluation and the quick one differ; nil when they do not.
    static func difference(_ query: Query, _ text: [UInt8]) -> String? {
        var snapshot = LineSnapshot(labels: Labels([Label("app", "fuzz"), Label("level", "info")]), start: 1_768_024_164_000_000_000)
        snapshot.append(lines: text)
        return wait { [snapshot] in
            let (plain, quick) = (await run(query, snapshot, plain: true), await run(query, snapshot, plain: false))
            return plain == quick ? nil : "plain: \(plain)\nquick: \(quick)"
        }
    }

    /// Runs an asynchronous check on the engine's thread, and returns its objection.
    static func wait(_ check: @escaping @Sendable () async -> String?) -> String? {
        let done = DispatchSemaphore(value: 0)
        let answer = Mutex<String?>(nil)
        Task(executorPreference: pool) {
            let text = await check()
            answer.withLock { $0 = text }
            done.signal()
        }
        done.wait()
        return answer.withLock { $0 }
    }

    private static func run(_ query: Query, _ snapshot: LineSnapshot, plain: Bool) async -> String {
        do {
            switch query {
            case .log(let log):
                let request = LogQueryRequest(
                    query: log, time: snapshot.time, limit: 1000, direction: .forward, categorizeLabels: true, plain: plain)
                return "\(try await engine().runLog(request, over: snapshot).0)"
            case .metric(let metric):
                let request = InstantQueryRequest(query: metric, time: snapshot.time.end, plain: plain)
                return "\(try await engine().runInstant(request, over: snapshot).0)"
            }
        } catch { return "\(error)" }
    }
}
