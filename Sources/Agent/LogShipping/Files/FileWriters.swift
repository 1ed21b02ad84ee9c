import Glibc
import LogModel

/// Whether any program has a file open for writing.
enum FileWriters {
    case present, absent
    /// Linux tells it only to the file's owner, and to a process with `CAP_LEASE`.
    case unknown

    // <fcntl.h> has these only with _GNU_SOURCE.
    private static let setSignal: Int32 = 10
    private static let setLease: Int32 = 1024

    /// Asks for a read lease, which the kernel grants only without writers, and returns it at once.
    ///
    /// - Parameter isLocal: a network file system refuses leases for other reasons too.
    init(of descriptor: Int32, isLocal: Bool) {
        // A writer that opens the file meanwhile causes a signal. SIGIO would end the process.
        guard isLocal, fcntl(descriptor, Self.setSignal, SIGURG) == 0 else {
            self = .unknown
            return
        }
        guard fcntl(descriptor, Self.setLease, F_RDLCK) == 0 else {
            self = errno == EAGAIN ? .present : .unknown
            return
        }
        _ = fcntl(descriptor, Self.setLease, F_UNLCK)
        self = .absent
    }

    /// Whether no more bytes are to be expected in an incomplete compressed file.
    func haveAbandoned(_ path: String, unchangedFor time: Int64) -> Bool {
        guard self == .unknown else { return self == .absent }
        // `app.log.1.gz` is written in one go, but `app.log.gz` may be a program's current log.
        let isRotated = Rotation.earlierNames(of: Rotation.name(path)).count > 1
        return time >= (isRotated ? 60 : 3600) * Timestamp.nanosecondsPerSecond
    }
}

extension stat {
    /// Deleting a file advances only its change time, and a write advances both times.
    var isWrittenAfterDeletion: Bool { st_nlink == 0 && modified >= changed }
}
