import Dispatch
import Synchronization

/// Commands are synchronous, the engine is not.
package enum Waiting {
    /// Blocks this thread until the work is done.
    package static func result<T: Sendable>(_ work: @Sendable @escaping () async throws -> T)
        throws(CommandFailure) -> T
    {
        let done = DispatchSemaphore(value: 0)
        let result = Mutex<Result<T, CommandFailure>?>(nil)
        Task {
            let value: Result<T, CommandFailure>
            do { value = .success(try await work()) } catch {
                value = .failure(CommandFailure(local: error))
            }
            result.withLock { $0 = value }
            done.signal()
        }
        while true {
            done.wait()
            if let value = result.withLock({ $0 }) { return try value.get() }
        }
    }
}
