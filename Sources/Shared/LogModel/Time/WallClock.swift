#if canImport(Glibc)
    import Glibc
#else
    import Darwin
#endif

/// Where "now" comes from; tests hand in one they can turn.
public struct WallClock: Sendable {
    /// Nanoseconds since 1970.
    public var now: @Sendable () -> Timestamp

    /// Nanoseconds since an arbitrary point, unaffected when the clock is set. For measuring durations within one process.
    public var monotonic: @Sendable () -> Int64

    /// Creates a clock that is never set: all of its movement is elapsed time.
    public init(now: @escaping @Sendable () -> Timestamp) { self.init(now: now, monotonic: now) }

    public init(now: @escaping @Sendable () -> Timestamp, monotonic: @escaping @Sendable () -> Int64) {
        self.now = now
        self.monotonic = monotonic
    }

    /// The system's clock.
    public static let system = WallClock(now: { read(CLOCK_REALTIME) }, monotonic: { read(CLOCK_MONOTONIC) })

    /// Nanoseconds of CPU time that the calling thread has used.
    public static var threadCPUTime: Int64 { read(CLOCK_THREAD_CPUTIME_ID) }

    private static func read(_ clock: clockid_t) -> Int64 {
        var time = timespec()
        clock_gettime(clock, &time)
        return Int64(time.tv_sec) * Timestamp.nanosecondsPerSecond + Int64(time.tv_nsec)
    }
}
