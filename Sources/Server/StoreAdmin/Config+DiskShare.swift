import LogModel
import ObjectStores
import ServerConfig

extension Config {
    /// Returns a `retention.size_max` that leaves room for merges, backups and other programs.
    ///
    /// A backup is written before an older one is deleted, so backups need up to twice the size.
    public func sizeThatFitsDisk() throws(DiskError) -> Int {
        let disk = SystemDisk()
        let data = disk.nearestExisting(storage.directory)
        let reserved = 2 * Double(storage.diskReserve) + Double(storage.headMax)
        let used = disk.usage(of: storage.directory + "/segments").bytes
        let available = Double(try disk.freeBytes(data)) + Double(used) - reserved
        var bytes = 0.7 * available
        if let backups = backup.directory.map(disk.nearestExisting) {
            let apart = min(bytes, 0.4 * (Double(try disk.freeBytes(backups)) - reserved))
            bytes = disk.isSameFileSystem(data, backups) ? 0.25 * available : apart
        }
        // Never 0, which disables the limit.
        let size = Int(min(max(bytes, 0x1p24), 0x1p60))
        return size - size % (size < 4 << 30 ? 1 << 20 : 1 << 30)
    }
}
