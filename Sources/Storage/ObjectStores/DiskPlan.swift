import Glibc
import LogModel
import Synchronization

/// Divides the free space of the data directory's file system among its writers (docs/how-to/recovery.md#the-disk-is-full).
///
/// Each use must leave more space free than the uses that outrank it, and expendable data is deleted to make room for them. Flushes,
/// retention, erasure and the catalog may use all of ``freeBytes()``, and merges what exceeds the reserve. All calls block.
public final class DiskPlan: Sendable {
    /// What space is needed for, from the lowest priority to the highest.
    public enum Use: Comparable, Sendable {
        /// The read cache.
        case cache
        /// The backlog of a remote-write queue.
        case backlog
        case push
        /// Audit records, and the newest samples of recording rules.
        case record
        /// The audit record without which a delete request, silence or rule change is not made. It is never rejected.
        case remedy
    }

    /// Data that is deleted when its own use or a higher one needs the space.
    public struct Expendable: Sendable {
        let use: Use
        let bytes: @Sendable () -> Int
        let release: @Sendable (_ bytes: Int, _ files: Int) -> Void

        /// - Parameters:
        ///   - bytes: returns how much can be deleted.
        ///   - release: deletes at least this many bytes and files, or as many as it can.
        public init(_ use: Use, bytes: @escaping @Sendable () -> Int, release: @escaping @Sendable (_ bytes: Int, _ files: Int) -> Void) {
            (self.use, self.bytes, self.release) = (use, bytes, release)
        }
    }

    public let directory: String
    private let reserveBytes: Int
    private let space: @Sendable () throws(DiskError) -> FileSystemSpace
    private let releaseReserveFile: @Sendable () -> Void
    private let expendables = Mutex<[Expendable]>([])

    /// - Parameter releaseReserveFile: frees some preallocated space if the disk is completely full.
    public init(
        directory: String, reserveBytes: Int, releaseReserveFile: @escaping @Sendable () -> Void = {},
        space: @escaping @Sendable () throws(DiskError) -> FileSystemSpace
    ) {
        self.directory = directory
        self.reserveBytes = reserveBytes
        self.releaseReserveFile = releaseReserveFile
        self.space = space
    }

    /// Returns what a use must leave free.
    public static func floor(of use: Use, reserveBytes: Int) -> (bytes: Int, inodes: Int) {
        // The margins keep deletions out of most pushes, and the free space above the alert's threshold.
        let reserve = min(reserveBytes, .max / 2)
        switch use {
        case .cache: return (reserve + min(max(reserve / 4, 2 << 20), 64 << 20), 64)
        case .backlog: return (reserve + (1 << 20), 32)
        case .push: return (reserve, 16)
        case .record: return (min(reserve / 2, 128 << 20), 8)
        case .remedy: return (0, 0)
        }
    }

    public func freeBytes() throws(DiskError) -> Int { try space().freeBytes }

    public var expendableBytes: Int { expendables.withLock { $0 }.reduce(0) { $0 + $1.bytes() } }

    public func add(_ expendable: Expendable) { expendables.withLock { $0.append(expendable) } }

    /// Deletes expendable data until `bytes` fit above the use's floor.
    ///
    /// - Returns: the error for the writer if the free space is still below that floor; nil if it may write.
    @discardableResult
    public func makeRoom(for use: Use, bytes: Int = 0) -> DiskError? {
        let floor = Self.floor(of: use, reserveBytes: reserveBytes)
        var free: FileSystemSpace
        do throws(DiskError) {
            free = try space()
            let wanted = (bytes: floor.bytes + bytes, inodes: floor.inodes)
            if free.freeBytes < wanted.bytes || free.freeInodes < wanted.inodes { free = try release(upTo: use, wanted, free: free) }
        } catch { return error }
        if use == .remedy {
            releaseReserveFile()
            return nil
        }
        if free.freeBytes < floor.bytes {
            return .diskFull("\(free.freeBytes) bytes are left, storage.disk_reserve keeps \(floor.bytes)", in: directory)
        }
        return free.freeInodes < floor.inodes ? .diskFull("only \(free.freeInodes) inodes are left", in: directory) : nil
    }

    /// Returns the space afterwards.
    private func release(upTo use: Use, _ wanted: (bytes: Int, inodes: Int), free before: FileSystemSpace) throws(DiskError)
        -> FileSystemSpace
    {
        let sized = expendables.withLock { $0 }.filter { $0.use <= use }.map { (data: $0, bytes: $0.bytes()) }
        var remaining = sized.reduce(0) { $0 + $1.bytes }
        var free = before
        for (data, bytes) in sized.sorted(by: { ($0.data.use, $1.bytes) < ($1.data.use, $0.bytes) }) where bytes > 0 {
            let missingBytes = max(0, wanted.bytes - free.freeBytes)
            let missingInodes = max(0, wanted.inodes - free.freeInodes)
            if missingBytes == 0 && missingInodes == 0 { break }
            // Unlike cached pages, queued samples cannot be fetched again, so they are not deleted in vain.
            if data.use != .cache && missingBytes > remaining { break }
            data.release(missingBytes, missingInodes)
            remaining -= bytes
            free = try space()
        }
        return free
    }
}

extension DiskError {
    fileprivate static func diskFull(_ detail: String, in directory: String) -> DiskError {
        DiskError("\(detail): write", directory, ENOSPC)
    }
}
