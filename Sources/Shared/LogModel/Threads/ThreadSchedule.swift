#if canImport(Glibc)
    import Glibc
#else
    import Darwin
#endif

/// Says which of its threads goes on, one at a time, and how late it is for them: a simulation brings one, so that what happened can happen again.
///
/// What a thread starts belongs to its schedule, too. Its threads wait for each other by ``Monitor`` alone.
public protocol ThreadSchedule: AnyObject, Sendable {
    /// Nanoseconds since some beginning.
    var now: Int64 { get }
    /// Runs `body` as a thread of its own.
    func start(_ body: @escaping @Sendable () -> Void)
    /// Lets others go on until somebody wakes those that wait for `thing`, or until it is so late.
    func wait(for thing: UnsafeRawPointer, until end: Int64?)
    func wake(_ thing: UnsafeRawPointer)
}

/// To which schedule a thread belongs; mostly to none: the system's.
public enum ThreadSchedules {
    private final class Box {
        let schedule: any ThreadSchedule
        init(_ schedule: any ThreadSchedule) { self.schedule = schedule }
    }

    private static let key: pthread_key_t = {
        var key = pthread_key_t()
        let failed = pthread_key_create(&key, nil)
        precondition(failed == 0, "pthread_key_create failed with \(failed)")
        return key
    }()

    static var current: (any ThreadSchedule)? {
        guard let box = pthread_getspecific(key) else { return nil }
        return Unmanaged<Box>.fromOpaque(box).takeUnretainedValue().schedule
    }

    /// Runs `body` on the calling thread as one of the schedule's; nil: as one of the system's.
    public static func run(in schedule: (any ThreadSchedule)?, _ body: () -> Void) {
        let box = schedule.map(Box.init)
        let former = pthread_getspecific(key)
        pthread_setspecific(key, box.map { Unmanaged.passUnretained($0).toOpaque() })
        withExtendedLifetime(box, body)
        pthread_setspecific(key, former)
    }
}
