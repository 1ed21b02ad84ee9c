import CShims
import Glibc
import LogModel

/// Gives the space of large removed files back piece by piece: while a disk discards a whole one, every sync waits (decision 0030).
///
/// Only a file that nobody else can reach is cut. Any other is just closed, as are all when the process ends.
public final class RemovedFiles: Sendable {
    /// A file that keeps its space when its name goes.
    final class Held: Sendable {
        let descriptor: Int32
        let bytes: Int
        let folder: String

        /// Nil: it is small, or not known to be safe to cut.
        init?(_ path: String) {
            var info = stat()
            guard lstat(path, &info) == 0, info.st_mode & S_IFMT == S_IFREG, info.st_size > pieceBytes, shim_knows_holders(path),
                let slash = path.lastIndex(of: "/")
            else { return nil }
            let opened = open(path, O_WRONLY | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC)
            guard opened >= 0 else { return nil }
            (descriptor, bytes, folder) = (opened, Int(info.st_size), String(path[...slash]))
        }

        deinit { close(descriptor) }
    }

    static let pieceBytes = 1 << 20
    private static let filesMax = 32

    /// While there are any, a thread works on the first.
    let waiting = Monitor<[Held]>([])
    private let bytesMax: Int
    private let rest: @Sendable () -> Void

    /// - Parameters:
    ///   - bytesMax: what is beyond, or beyond a quarter of the disk's free space, is free at once.
    ///   - rest: called before each piece.
    public init(bytesMax: Int = 1 << 30, rest: @escaping @Sendable () -> Void) {
        self.bytesMax = bytesMax
        self.rest = rest
    }

    /// Gives back up to 100 MiB a second.
    public static func paced() -> RemovedFiles { RemovedFiles { usleep(10_000) } }

    func take(_ file: Held) {
        let room = min(bytesMax, ((try? SystemDisk().freeBytes(file.folder)) ?? 0) / 4)
        let isFirst = waiting.change { files in
            guard files.count < Self.filesMax, files.reduce(file.bytes, { $0 + $1.bytes }) <= room else { return false }
            files.append(file)
            return files.count == 1
        }
        if isFirst { OwnThread.start { self.work() } }
    }

    private func work() {
        var next = waiting.withLock { $0.first }
        while let file = next {
            cut(file)
            // To close it may take long, so not under the lock.
            next = withExtendedLifetime(file) {
                waiting.change { files in
                    files.removeFirst()
                    return files.first
                }
            }
        }
    }

    private func cut(_ file: Held) {
        // A power loss must not bring the name back with a part of the file.
        do { try SystemDisk().syncDirectory(file.folder) } catch { return }
        for size in stride(from: 0, to: file.bytes, by: Self.pieceBytes).reversed() {
            rest()
            guard shim_is_last_holder(file.descriptor), ftruncate(file.descriptor, size) == 0 else { return }
        }
    }
}
