import Glibc
import LogModel

/// Descriptors of the latest rotated or deleted files that were read to their end. Only a
/// descriptor reaches the lines of a deleted file.
///
/// A descriptor also keeps a deleted file's disk space in use, so it is closed when no writer is
/// left. If that is unknown, time and size are limited.
struct HeldFiles {
    struct File {
        let view: FileView
        /// Its position at the end of what was read.
        let entry: Positions.Entry
    }

    private static let filesMax = 64
    /// The limits for deleted files whose writers are unknown.
    private static let deletedBytesMax: Int64 = 64 << 20
    private static let deletedNanoseconds = 3600 * Timestamp.nanosecondsPerSecond
    /// A deleted file is exempt from the size limit for this long after a write.
    private static let activeNanoseconds = 300 * Timestamp.nanosecondsPerSecond

    private let watch: FileWatch
    /// The latest comes first.
    private(set) var files: [File] = []

    /// - Parameter watch: reports writes to the deleted files that are released too early.
    init(watch: FileWatch) { self.watch = watch }

    mutating func add(_ file: File) {
        files.removeAll { $0.view.node == file.view.node }
        files.insert(file, at: 0)
        guard files.count > Self.filesMax else { return }
        let index = files.lastIndex { $0.view.currentInfo?.isWrittenAfterDeletion != true }
        release(files.remove(at: index ?? files.count - 1))
    }

    mutating func remove(where isUnwanted: (File) -> Bool) { files.removeAll(where: isUnwanted) }

    /// Removes and returns the files whose size has changed, and releases deleted files.
    mutating func takeChanged(now: Timestamp) -> [File] {
        var changed: [File] = []
        var room = Self.deletedBytesMax
        for file in exchange(&files, with: []) {
            // Before the size is taken: a writer may write its last line and exit in between.
            let isDeleted = file.view.currentInfo?.st_nlink == 0
            let writers = isDeleted ? FileWriters(of: file.view.descriptor, isLocal: true) : nil
            guard let info = file.view.currentInfo else { continue }
            if Int64(info.st_size) != file.entry.offset {
                changed.append(file)
            } else if writers == .unknown && !Self.fits(info, into: &room, now: now) {
                release(file)
            } else if writers != .absent {
                files.append(file)
            }
        }
        return changed
    }

    private static func fits(_ info: stat, into room: inout Int64, now: Timestamp) -> Bool {
        let idle = now.saturatingSubtract(info.changed)
        if info.isWrittenAfterDeletion && idle < activeNanoseconds { return true }
        guard idle < deletedNanoseconds, Int64(info.st_size) <= room else { return false }
        room -= Int64(info.st_size)
        return true
    }

    private func release(_ file: File) {
        guard file.view.currentInfo?.st_nlink == 0 else { return }
        watch.watch(deleted: file.view.descriptor, name: file.entry.name)
    }
}
