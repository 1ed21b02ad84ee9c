import Glibc
import LogModel

/// SIGTERM, SIGINT and SIGHUP, waited for instead of handled.
enum Signals {
    private static func set(hangup: Bool) -> sigset_t {
        var signals = sigset_t()
        sigemptyset(&signals)
        sigaddset(&signals, SIGTERM)
        sigaddset(&signals, SIGINT)
        if hangup { sigaddset(&signals, SIGHUP) }
        return signals
    }

    /// Before any thread is started: all of them inherit it.
    static func block(hangup: Bool = false) {
        var signals = set(hangup: hangup)
        pthread_sigmask(SIG_BLOCK, &signals, nil)
        signal(SIGPIPE, SIG_IGN)
    }

    /// Waits for another one, that is meant: supervisors send the first to a process and to its group at once.
    static func waitForSecond() {
        let first = WallClock.system.now()
        repeat { wait() } while WallClock.system.now() - first < Timestamp.nanosecondsPerSecond
    }

    /// Waits for one of them; its number.
    @discardableResult
    static func wait(hangup: Bool = false) -> Int32 {
        var signals = set(hangup: hangup)
        var number: Int32 = 0
        sigwait(&signals, &number)
        return number
    }
}
