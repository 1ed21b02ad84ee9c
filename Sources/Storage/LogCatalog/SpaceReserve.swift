import Glibc

/// The file `reserve` and the directory `reserve-inodes`: what lets the catalog open, and record expiry and delete requests, on a full disk.
///
/// Every step is best effort: if it fails, the catalog write that follows reports the full disk.
public struct SpaceReserve: Sendable {
    private static let bytes = 512 << 10
    /// Free space that opening the catalog or a small transaction needs.
    private static let headroom = 192 << 10
    private static let inodes = 8

    private let directory: String

    public init(directory: String) { self.directory = directory }

    /// Shrinks the file to free the headroom, or grows it back.
    ///
    /// - Returns: whether the disk is nearly full.
    @discardableResult
    public func adjust() -> Bool { resize(leaving: Self.headroom) }

    /// Takes the headroom back after the catalog has closed, before another process fills it.
    func reclaim() { _ = resize(leaving: 0) }

    private func resize(leaving headroom: Int) -> Bool {
        var (system, file) = (statvfs(), stat())
        let descriptor = open(directory + "/reserve", O_WRONLY | O_CREAT | O_CLOEXEC | O_NOFOLLOW, 0o600)
        guard descriptor >= 0 else { return false }
        defer { close(descriptor) }
        guard fstatvfs(descriptor, &system) == 0, fstat(descriptor, &file) == 0 else { return false }
        if system.f_files > 0 { adjustInodes(free: Int(clamping: system.f_favail)) }
        let free = Int(min(Double(system.f_bavail) * Double(system.f_frsize), 1e12))
        let size = max(0, min(Self.bytes, file.st_size + free - headroom))
        if size < file.st_size { _ = ftruncate(descriptor, size) } else if size > file.st_size { _ = posix_fallocate(descriptor, 0, size) }
        return free < 4 * Self.bytes
    }

    /// Removes the empty files when inodes have run out, and creates them when there are plenty.
    func adjustInodes(free: Int) {
        let spares = directory + "/reserve-inodes"
        if free < Self.inodes / 2 {
            for index in 0..<Self.inodes { unlink("\(spares)/\(index)") }
            rmdir(spares)
        } else if free >= 4 * Self.inodes, mkdir(spares, 0o700) == 0 {
            for index in 0..<Self.inodes {
                let descriptor = open("\(spares)/\(index)", O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0o600)
                if descriptor >= 0 { close(descriptor) }
            }
        }
    }
}
