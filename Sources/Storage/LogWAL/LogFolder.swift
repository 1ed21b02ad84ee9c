import LogModel
import ObjectStores

extension LogFolder {
    /// Returns the number of the oldest WAL file of a data directory after a position, if there is one.
    public static func firstFile(in directory: String, after position: UInt64 = 0) throws(StorageError) -> UInt64? {
        do throws(DiskError) {
            return try LogFolder(disk: SystemDisk(), folder: directory + "/wal", report: { _ in }).numbers().first { $0 > position }
        } catch {
            if error.isNotFound { return nil }
            throw StorageError(.cannotOpen, "\(error)")
        }
    }
}

/// The folder of log files.
public struct LogFolder: Sendable {
    public let disk: any Disk
    public let folder: String
    public let report: @Sendable (StorageEvent) -> Void

    public init(disk: any Disk, folder: String, report: @escaping @Sendable (StorageEvent) -> Void) {
        self.disk = disk
        self.folder = folder
        self.report = report
    }

    /// Numbers of the files, ascending.
    public func numbers() throws(DiskError) -> [UInt64] {
        try disk.list(folder).compactMap(WALFormat.fileNumber).sorted()
    }

    public func path(_ number: UInt64) -> String { folder + "/" + WALFormat.fileName(number) }

    public func read(_ number: UInt64) throws(DiskError) -> [UInt8] { try disk.open(path(number)).readAll() }

    /// Opens a file for reading it piece by piece.
    public func window(_ number: UInt64) throws(DiskError) -> WALWindow<any Error> {
        let path = path(number)
        let file = try disk.open(path)
        return WALWindow(size: try file.size()) { range in
            var bytes = [UInt8](repeating: 0, count: range.count)
            let count = try bytes.withUnsafeMutableBytes { try file.read(at: range.lowerBound, into: $0) }
            guard count == range.count else { throw StorageError(.cannotOpen, "\(path) was truncated while it was read") }
            return bytes
        }
    }

    /// Returns the end of the last file, or of the last flushed one if there is none after it.
    public func end(flushed: UInt64) throws(DiskError) -> LogPlace {
        do throws(DiskError) {
            if let last = try numbers().last, last > flushed { return LogPlace(number: last, length: try disk.open(path(last)).size()) }
        } catch { if !error.isNotFound { throw error } }
        return LogPlace(number: flushed, length: .max)
    }

    /// Keeps a damaged range beside the log, where nothing deletes it.
    public func setAside(_ bytes: ArraySlice<UInt8>, of file: String, at offset: Int) throws(DiskError) -> String {
        let quarantine = folder + "-damaged"
        try disk.makeDirectory(quarantine)
        let path = quarantine + "/\(file)-\(offset)"
        do throws(DiskError) { try disk.remove(path) } catch { if !error.isNotFound { throw error } }
        let copy = try disk.create(path)
        try copy.append(Array(bytes))
        try copy.sync()
        try disk.syncDirectory(quarantine)
        return path
    }
}
