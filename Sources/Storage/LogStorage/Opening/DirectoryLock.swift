import LogModel

/// One process at a time may use a data folder: flock on the file `lock`, which the kernel releases with the process.
public final class DirectoryLock: Sendable {
    private let lock: FileLock

    public init(_ directory: String, disk: any Disk) throws(StorageError) {
        do throws(DiskError) { try disk.makeDirectory(directory) } catch {
            throw StorageError(.cannotOpen, "cannot use the data directory \(directory): \(error)")
        }
        let lock: FileLock?
        do throws(DiskError) { lock = try FileLock(directory + "/lock") } catch {
            throw StorageError(.cannotOpen, "cannot use \(directory): \(error)")
        }
        guard let lock else {
            throw StorageError(
                .cannotOpen, "\(directory) is in use by another sigyn: stop it, or choose another data directory (--data)")
        }
        self.lock = lock
    }

    public func unlock() { lock.unlock() }
}
