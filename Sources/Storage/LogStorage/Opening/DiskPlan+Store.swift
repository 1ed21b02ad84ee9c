import LogCatalog
import LogModel
import ObjectStores

extension DiskPlan {
    /// Creates the plan of a real data directory. A cache on the same file system shrinks to it at once, so that the store can open.
    convenience init(directory: String, reserveBytes: Int, cache: PageCache?) {
        let file = Safeguard.spaceReserve.isEnabled ? SpaceReserve(directory: directory) : nil
        self.init(
            directory: directory, reserveBytes: reserveBytes, releaseReserveFile: { file?.adjust() },
            space: { () throws(DiskError) in try FileSystemSpace(at: directory) })
        if let cache, SystemDisk().isSameFileSystem(directory, cache.folder) { cache.takeSpace(from: self) }
    }

    /// Creates the plan of a disk that reports only its free bytes.
    convenience init(directory: String, reserveBytes: Int, on disk: any Disk) {
        self.init(
            directory: directory, reserveBytes: reserveBytes,
            space: { () throws(DiskError) in FileSystemSpace(freeBytes: try disk.freeBytes(directory)) })
    }
}
