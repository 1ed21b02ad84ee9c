import Glibc
import LogModel
import Logging
import ObjectStores
import ServerSupport
import Synchronization

/// Replaces the program in its own process, for a fenced node or an activated copy.
public enum Restart {
    /// The environment variable that tells the new program of the restart.
    private static let marker = "_SIGYN_RESTARTED"
    private static let isUnderWay = Atomic(false)

    static func now(_ log: Logger) {
        now {
            log.error("this node was declared dead, and a peer has recovered its WAL: it restarts")
        }
    }

    /// - Parameter announce: logs the reason.
    static func now(announce: () -> Void) {
        // Several threads may learn of it at once.
        if isUnderWay.exchange(true, ordering: .relaxed) { return }
        announce()
        StandardError.flushBeforeExit()
        // The new program would not know of a stop signal.
        if Signals.restoreDefaults() { _exit(0) }
        var signals = sigset_t()
        sigemptyset(&signals)
        pthread_sigmask(SIG_SETMASK, &signals, nil)

        let arguments = CommandLine.arguments.map { strdup($0) }
        var variables = Array(
            sequence(first: environ) { $0 + 1 }.prefix { $0.pointee != nil }.map(\.pointee))
        if getenv(marker) == nil { variables.append(strdup(marker + "=1")) }
        execve("/proc/self/exe", arguments + [nil], variables + [nil])
        // A supervisor starts it.
        _exit(75)
    }

    /// After a restart, closes what the previous program had open, so that no client waits on a
    /// connection that nobody reads. Call it before anything is opened.
    ///
    /// The previous program cannot do this: its threads accept connections until it is replaced.
    public static func closeInheritedDescriptors() throws(DiskError) {
        if getenv(marker) == nil { return }
        for name in try SystemDisk().list("/proc/self/fd") {
            guard let descriptor = Int32(name), descriptor > STDERR_FILENO else { continue }
            // The runtime's own descriptors have this flag, and no inherited one has.
            if fcntl(descriptor, F_GETFD) & FD_CLOEXEC == 0 { close(descriptor) }
        }
    }
}
