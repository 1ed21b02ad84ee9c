#if canImport(Glibc)
    import Glibc
#else
    import Darwin
#endif

/// A detached thread for what waits where no thread of a pool may.
public enum OwnThread {
    private final class Body {
        let run: @Sendable () -> Void
        init(_ run: @escaping @Sendable () -> Void) { self.run = run }
    }

    public static func start(_ run: @escaping @Sendable () -> Void) {
        if let schedule = ThreadSchedules.current { return schedule.start(run) }
        var thread = pthread_t()
        let context = Unmanaged.passRetained(Body(run)).toOpaque()
        // Born detached: to detach a thread that is just ending may touch memory that is gone (glibc bug 19951).
        var attributes = pthread_attr_t()
        pthread_attr_init(&attributes)
        pthread_attr_setdetachstate(&attributes, Int32(PTHREAD_CREATE_DETACHED))
        defer { pthread_attr_destroy(&attributes) }
        let failed = retryCreation {
            pthread_create(
                &thread, &attributes,
                { context in
                    context.map { Unmanaged<Body>.fromOpaque($0).takeRetainedValue().run() }
                    return nil
                }, context)
        }
        precondition(failed == 0, "pthread_create failed with \(failed)")
    }

    /// Repeats `create` for up to ten seconds while it returns EAGAIN, and returns its last result.
    /// Linux refuses new threads at a limit of tasks, and also while another thread of the process is in `execve`.
    static func retryCreation(pause: () -> Void = { usleep(10_000) }, _ create: () -> Int32) -> Int32 {
        for _ in 0..<1000 {
            let result = create()
            guard result == EAGAIN else { return result }
            pause()
        }
        return EAGAIN
    }
}
