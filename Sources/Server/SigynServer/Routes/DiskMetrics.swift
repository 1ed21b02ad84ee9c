import LogModel
import ObjectStores

/// The file system of the data directory.
struct DiskMetrics: Sendable {
    private let space: FileSystemSpace

    /// Blocks on the disk. Returns nil if the directory is missing or cannot be read.
    init?(directory: String) {
        guard let space = try? FileSystemSpace(at: directory) else { return nil }
        self.space = space
    }

    func write(to page: inout MetricsPage, reserveBytes: Int) {
        let (freeBytes, sizeBytes) = (Double(space.freeBytes), Double(space.sizeBytes))
        page.gauge("sigyn_disk_free_bytes", "Space that the server can still write on the file system of storage.directory.", freeBytes)
        page.gauge("sigyn_disk_size_bytes", "Size of the file system of storage.directory.", sizeBytes)
        page.gauge("sigyn_disk_reserve_bytes", "storage.disk_reserve: with less free space, WAL writes are rejected.", Double(reserveBytes))
    }
}
