import LogModel

/// Objects as files below one folder. An object is written under a name that ends in `.part`, made durable, and renamed.
public struct DiskStore: DeletableStore {
    let disk: any Disk
    let root: String
    private let openFiles: OpenFiles

    /// - Parameter openFilesMax: the maximum number of file descriptors that idle readers keep; beyond it they reopen their files.
    public init(disk: any Disk, root: String, openFilesMax: Int = 256) {
        openFiles = OpenFiles(limit: openFilesMax)
        self.disk = disk
        self.root = root
    }

    public func write(_ name: String) throws(ObjectStoreError) -> any ObjectWriter {
        do throws(DiskError) {
            let path = root + "/" + name
            try disk.makeDirectory(folder(of: path))
            // A part left by an attempt that failed would be in the way.
            do throws(DiskError) { try disk.remove(path + ".part") } catch { if !error.isNotFound { throw error } }
            return DiskObjectWriter(disk: disk, path: path, folder: folder(of: path), file: try disk.create(path + ".part"))
        } catch { throw ObjectStoreError(error) }
    }

    public func open(_ name: String) throws(ObjectStoreError) -> any ObjectReader {
        try DiskObjectReader(disk: disk, path: root + "/" + name, name: name, openFiles: openFiles)
    }

    public func delete(_ name: String) throws(ObjectStoreError) {
        do throws(DiskError) { try disk.remove(root + "/" + name) } catch {
            if !error.isNotFound { throw ObjectStoreError(error) }
        }
    }

    public func syncDeletions(in prefix: String) throws(ObjectStoreError) {
        do throws(DiskError) { try disk.syncDirectory(folder(of: root + "/" + prefix)) } catch { throw ObjectStoreError(error) }
    }

    public func list(_ prefix: String, after name: String) throws(ObjectStoreError) -> [String] {
        do throws(DiskError) { return try disk.list(root + "/" + prefix).map { prefix + $0 }.filter { $0 > name } } catch {
            if error.isNotFound { return [] }
            throw ObjectStoreError(error)
        }
    }

    private func folder(of path: String) -> String {
        guard let slash = path.lastIndex(of: "/") else { return "." }
        return String(path[..<slash])
    }
}

private final class DiskObjectWriter: ObjectWriter {
    private let disk: any Disk
    private let path: String
    private let folder: String
    private let file: any DiskFile
    private var unsentBytes = 0
    /// A sync of the log waits for all that is on its way to the disk: so an object goes there as it grows, not at its end.
    private static let unsentBytesMax = 256 << 10

    init(disk: any Disk, path: String, folder: String, file: any DiskFile) {
        self.disk = disk
        self.path = path
        self.folder = folder
        self.file = file
    }

    func append(_ bytes: [UInt8]) throws(ObjectStoreError) {
        do throws(DiskError) { try file.append(bytes) } catch { throw ObjectStoreError(error) }
        unsentBytes += bytes.count
        if unsentBytes >= Self.unsentBytesMax {
            file.beginSync()
            unsentBytes = 0
        }
    }

    func finish() throws(ObjectStoreError) {
        do throws(DiskError) {
            try file.sync()
            try disk.rename(path + ".part", to: path)
            try disk.syncDirectory(folder)
        } catch { throw ObjectStoreError(error) }
    }

    func abandon() {
        // Best effort: what stays is an orphan, which the next start removes.
        try? disk.remove(path + ".part")
    }
}
