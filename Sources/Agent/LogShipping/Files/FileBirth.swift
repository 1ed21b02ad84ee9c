import CShims
import LogModel

/// A file's creation time, which distinguishes it from a deleted file that had the same inode.
enum FileBirth {
    /// Nil if the file system does not record it.
    static func time(of descriptor: Int32) -> Timestamp? {
        var seconds: Int64 = 0
        var nanoseconds: UInt32 = 0
        guard shim_file_birth(descriptor, &seconds, &nanoseconds), seconds > 0 else { return nil }
        return Timestamp(unixSeconds: seconds, nanoseconds: Int64(nanoseconds))
    }
}
