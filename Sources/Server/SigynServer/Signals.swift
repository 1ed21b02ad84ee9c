import Glibc
import LogModel
import Synchronization

/// SIGTERM and SIGINT: the first asks for a stop, the second ends the process. SIGHUP asks for a reload.
enum Signals {
    private static let count = Atomic<Int>(0)
    private static let pipeEnd = Atomic<Int32>(-1)

    /// `stop` is called once. Reloads run one after the other on a thread of their own, so that a slow one delays no stop.
    static func handle(stop: @escaping @Sendable () -> Void, reload: @escaping @Sendable () -> Void) {
        var ends: [Int32] = [-1, -1]
        guard pipe(&ends) == 0 else { return }
        let (readEnd, isReloadDue) = (ends[0], Monitor(false))
        pipeEnd.store(ends[1], ordering: .releasing)
        for number in [SIGTERM, SIGINT, SIGHUP] { signal(number, Self.received) }
        OwnThread.start {
            while true {
                isReloadDue.wait { exchange(&$0, with: false) ? () : nil }
                reload()
            }
        }
        OwnThread.start {
            var number: UInt8 = 0
            while true {
                let got = read(readEnd, &number, 1)
                if got < 0 && errno != EINTR { return }
                guard got == 1 else { continue }
                if Int32(number) == SIGHUP { isReloadDue.change { $0 = true } } else { stop() }
            }
        }
    }

    /// Lets any further stop signal end the process, and returns whether one has arrived already.
    static func restoreDefaults() -> Bool {
        for number in [SIGTERM, SIGINT] { signal(number, SIG_DFL) }
        return count.load(ordering: .acquiring) > 0
    }

    /// Only what POSIX allows in a handler: an atomic, write, _exit.
    private static let received: @convention(c) (Int32) -> Void = { number in
        if number != SIGHUP && Signals.count.add(1, ordering: .acquiringAndReleasing).oldValue > 0 { _exit(128 + number) }
        var byte = UInt8(truncatingIfNeeded: number)
        _ = write(Signals.pipeEnd.load(ordering: .acquiring), &byte, 1)
    }
}
