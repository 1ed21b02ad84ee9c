import LogModel

/// One process at a time may use a data folder: flock on the file `lock`, which the kernel releases with the process.
public final class DirectoryLock: Sendable {
    private let lock: FileLock

    public init(_ directory: String, disk: any Disk) throws(StorageError) {
        do throws(DiskError) { try disk.makeDirectory(directory) } catch {
            throw StorageError(.cannotOpen, "data directory \(directory) cannot be used: \(error)")
        }
        let lock: FileLock?
        do throws(DiskError) { lock = try FileLock(directory + "/lock") } catch {
            throw StorageError(.cannotOpen, "\(directory) cannot be used: \(error)")
        }
        guard let lock else {
            throw StorageError(
                .cannotOpen, "\(directory) is in use by another sigyn: stop it, or give this one another folder (--data)")
        }
        self.lock = lock
    }

    public func unlock() { lock.unlock() }
}
