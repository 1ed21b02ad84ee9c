import Glibc
import LogModel

/// The size and free space of a file system.
public struct FileSystemSpace: Equatable, Sendable {
    public var sizeBytes: Int
    public var freeBytes: Int
    /// `.max` if the file system has no fixed number of inodes.
    public var freeInodes: Int

    public init(sizeBytes: Int = .max, freeBytes: Int, freeInodes: Int = .max) {
        (self.sizeBytes, self.freeBytes, self.freeInodes) = (sizeBytes, freeBytes, freeInodes)
    }

    public init(at path: String) throws(DiskError) {
        var info = statvfs()
        guard statvfs(path, &info) == 0 else { throw DiskError("statvfs", path, errno) }
        func bytes(_ blocks: UInt64) -> Int {
            let (bytes, overflow) = blocks.multipliedReportingOverflow(by: UInt64(info.f_frsize))
            return overflow ? .max : Int(clamping: bytes)
        }
        sizeBytes = bytes(UInt64(info.f_blocks))
        freeBytes = bytes(UInt64(info.f_bavail))
        freeInodes = info.f_files == 0 ? .max : Int(clamping: info.f_favail)
    }
}
