#if canImport(Glibc)
    import Glibc
#else
    import Darwin
#endif

/// A thread of a pool that limits how many threads compute. While one waits for I/O, the pool lets another take its place.
public protocol PoolThread: AnyObject {
    func willBlock()
    func didBlock()
}

/// The pool that the calling thread belongs to, if any.
public enum PoolThreads {
    private final class Box {
        let thread: any PoolThread
        init(_ thread: any PoolThread) { self.thread = thread }
    }

    private static let key: pthread_key_t = {
        var key = pthread_key_t()
        let failed = pthread_key_create(&key, nil)
        precondition(failed == 0, "pthread_key_create failed with \(failed)")
        return key
    }()

    /// Runs `body` on the calling thread as a member of a pool.
    public static func run(as thread: any PoolThread, _ body: () -> Void) {
        let box = Box(thread)
        pthread_setspecific(key, Unmanaged.passUnretained(box).toOpaque())
        withExtendedLifetime(box, body)
        pthread_setspecific(key, nil)
    }

    /// Runs `body`, which mostly waits.
    public static func blocking<T, E: Error>(_ body: () throws(E) -> T) throws(E) -> T {
        guard let box = pthread_getspecific(key) else { return try body() }
        let thread = Unmanaged<Box>.fromOpaque(box).takeUnretainedValue().thread
        // Nested calls count once.
        pthread_setspecific(key, nil)
        thread.willBlock()
        defer {
            thread.didBlock()
            pthread_setspecific(key, box)
        }
        return try body()
    }
}
