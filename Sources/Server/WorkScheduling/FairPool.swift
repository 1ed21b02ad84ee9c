import CShims
import Glibc
import LogModel
import Synchronization

/// Threads for reads and searches of the store, shared out among tenants and queries by ``FairSchedule``.
///
/// It limits the threads that compute. One that waits for the bucket gives up its place, and another thread takes it. Queries give their thread
/// back after each slice of work. A slice may be a whole block of lines, so that some more threads serve only who has hardly used any time yet: the
/// system lets them run beside the others at once.
final class FairPool: @unchecked Sendable {
    // Sendable: `schedule` and the lanes' counts are touched under `lock` only.
    private final class Lane: @unchecked Sendable {
        let wake = UnsafeMutablePointer<pthread_cond_t>.allocate(capacity: 1)
        let limit: Int
        /// Nanoseconds that a query may have used for this lane.
        let usedMax: Int64?
        var threads = 0
        var computing = 0
        var blocked = 0

        init(limit: Int, usedMax: Int64? = nil) {
            (self.limit, self.usedMax) = (limit, usedMax)
            pthread_cond_init(wake, nil)
        }
    }

    private final class Worker: PoolThread {
        let pool: FairPool
        let lane: Lane
        /// Of the current job; it does not count as used.
        var blockedNanoseconds: Int64 = 0

        init(_ pool: FairPool, _ lane: Lane) { (self.pool, self.lane) = (pool, lane) }

        func willBlock() {
            blockedNanoseconds -= FairPool.now()
            pool.locked {
                (lane.computing, lane.blocked) = (lane.computing - 1, lane.blocked + 1)
                pool.offerJobs(to: lane)
            }
        }

        /// It goes on at once, even above the limit: no new job starts before the lane is below it again.
        func didBlock() {
            blockedNanoseconds += FairPool.now()
            pool.locked { (lane.computing, lane.blocked) = (lane.computing + 1, lane.blocked - 1) }
        }
    }

    /// Of each lane; beyond it, waiting threads keep their places.
    private static let blockedMax = 256

    private let lock = UnsafeMutablePointer<pthread_mutex_t>.allocate(capacity: 1)
    private var schedule = FairSchedule<(job: UnownedJob, share: QueryShare)>()
    private let queries = Atomic<UInt64>(0)
    private let lanes: [Lane]

    /// Threads live as long as the process: a pool is made once, at start.
    init(threads: Int) {
        pthread_mutex_init(lock, nil)
        lanes = [Lane(limit: threads), Lane(limit: 2, usedMax: 20_000_000)]
        locked { for lane in lanes { for _ in 0..<lane.limit { startThread(lane) } } }
    }

    /// What one query, or one read of a request, runs on.
    func share(tenant: String) -> QueryShare {
        QueryShare(self, FairSchedule.Key(tenant: tenant, query: queries.wrappingAdd(1, ordering: .relaxed).newValue))
    }

    fileprivate func add(_ job: UnownedJob, _ share: QueryShare) {
        locked {
            schedule.add((job, share), share.key)
            lanes.forEach(offerJobs)
        }
    }

    fileprivate func end(_ key: QueryShare.Key) {
        locked { schedule.end(key) }
    }

    /// Under the lock.
    private func offerJobs(to lane: Lane) {
        guard schedule.count > 0 && lane.computing < lane.limit else { return }
        if lane.threads - min(lane.blocked, Self.blockedMax) < lane.limit { startThread(lane) }
        pthread_cond_signal(lane.wake)
    }

    private func startThread(_ lane: Lane) {
        lane.threads += 1
        // The threads keep the pool for ever.
        OwnThread.start {
            shim_malloc_extend_arena()
            let worker = Worker(self, lane)
            PoolThreads.run(as: worker) { while self.runJob(worker) {} }
        }
    }

    /// Returns false if the thread is no longer needed.
    private func runJob(_ worker: Worker) -> Bool {
        let lane = worker.lane
        var found: (job: (job: UnownedJob, share: QueryShare), key: QueryShare.Key)?
        locked {
            while true {
                if lane.computing < lane.limit { found = schedule.next(usedMax: lane.usedMax) }
                if found != nil {
                    lane.computing += 1
                    return offerJobs(to: lane)
                }
                if lane.threads - lane.blocked > lane.limit {
                    lane.threads -= 1
                    return
                }
                pthread_cond_wait(lane.wake, lock)
            }
        }
        guard let next = found else { return false }
        let start = Self.now()
        next.job.job.runSynchronously(on: next.job.share.asUnownedTaskExecutor())
        let took = Self.now() - start - exchange(&worker.blockedNanoseconds, with: 0)
        locked {
            schedule.used(took, next.key)
            lane.computing -= 1
        }
        return true
    }

    private func locked(_ body: () -> Void) {
        pthread_mutex_lock(lock)
        body()
        pthread_mutex_unlock(lock)
    }

    private static func now() -> Int64 { WallClock.system.monotonic() }
}

/// One query's part of a ``FairPool``.
final class QueryShare: TaskExecutor {
    typealias Key = FairSchedule<(job: UnownedJob, share: QueryShare)>.Key

    private let pool: FairPool
    fileprivate let key: Key

    fileprivate init(_ pool: FairPool, _ key: Key) {
        self.pool = pool
        self.key = key
    }

    deinit { pool.end(key) }

    func enqueue(_ job: consuming ExecutorJob) {
        pool.add(UnownedJob(job), self)
    }
}
