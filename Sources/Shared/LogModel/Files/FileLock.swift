import Glibc
import Synchronization

/// An exclusive `flock` on a file, which the kernel releases when the process ends.
public final class FileLock: Sendable {
    private let descriptor: Int32
    private let isLocked = Atomic(true)

    /// Creates the file if necessary. Returns nil if it is locked already.
    public init?(_ path: String) throws(DiskError) {
        let descriptor = Glibc.open(path, O_RDWR | O_CREAT | O_CLOEXEC, 0o600)
        guard descriptor >= 0 else { throw DiskError("open", path, errno) }
        guard flock(descriptor, LOCK_EX | LOCK_NB) == 0 else {
            let code = errno
            close(descriptor)
            if code == EWOULDBLOCK { return nil }
            throw DiskError("flock", path, code)
        }
        self.descriptor = descriptor
    }

    /// Later calls do nothing: by then the descriptor's number may belong to another file or socket.
    public func unlock() {
        guard isLocked.exchange(false, ordering: .relaxed) else { return }
        // Closing is not enough: a child process that is being started may hold a copy of the descriptor.
        flock(descriptor, LOCK_UN)
        close(descriptor)
    }
}
