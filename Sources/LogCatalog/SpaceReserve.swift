import Glibc

/// The file `reserve` in the data directory: space that lets the catalog open and record expiry on a full disk.
///
/// Every step is best effort: if it fails, the catalog write that follows reports the full disk.
public struct SpaceReserve: Sendable {
    private static let bytes = 512 << 10
    /// Free space that opening the catalog or a small transaction needs.
    private static let headroom = 192 << 10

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
        let descriptor = open(directory + "/reserve", O_WRONLY | O_CREAT | O_CLOEXEC | O_NOFOLLOW, 0o644)
        guard descriptor >= 0 else { return false }
        defer { close(descriptor) }
        guard fstatvfs(descriptor, &system) == 0, fstat(descriptor, &file) == 0 else { return false }
        let free = Int(min(Double(system.f_bavail) * Double(system.f_frsize), 1e12))
        let size = max(0, min(Self.bytes, file.st_size + free - headroom))
        if size < file.st_size { _ = ftruncate(descriptor, size) } else if size > file.st_size { _ = posix_fallocate(descriptor, 0, size) }
        return free < 4 * Self.bytes
    }
}
