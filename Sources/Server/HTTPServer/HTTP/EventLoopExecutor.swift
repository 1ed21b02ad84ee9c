import NIOCore
import Synchronization

/// Runs the task of a connection on the thread of its socket, so that reading a request and writing its response wake no other thread.
final class EventLoopExecutor: TaskExecutor {
    private let loop: any EventLoop

    /// Tasks refer to their executor without retaining it, so each lives as long as the process, as the event loops do.
    private static let all = Mutex<[ObjectIdentifier: EventLoopExecutor]>([:])

    private init(_ loop: any EventLoop) { self.loop = loop }

    static func of(_ loop: any EventLoop) -> EventLoopExecutor {
        all.withLock { all in
            let executor = all[ObjectIdentifier(loop)] ?? EventLoopExecutor(loop)
            all[ObjectIdentifier(loop)] = executor
            return executor
        }
    }

    func enqueue(_ job: consuming ExecutorJob) {
        let job = UnownedJob(job)
        loop.execute { job.runSynchronously(on: self.asUnownedTaskExecutor()) }
    }
}
