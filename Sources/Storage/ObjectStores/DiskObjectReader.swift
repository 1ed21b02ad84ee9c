import LogModel
import Synchronization

/// The file descriptors of a store's readers. The least recently used one is closed when there are too many.
final class OpenFiles: Sendable {
    private let files: Mutex<RecentlyUsed<Int, any DiskFile>>
    private let keys = Atomic(0)

    init(limit: Int) { files = Mutex(RecentlyUsed(bytesMax: limit)) }

    fileprivate func newKey() -> Int { keys.wrappingAdd(1, ordering: .relaxed).newValue }

    /// A file that is evicted stays open until the read that uses it returns.
    fileprivate func file(_ key: Int, open: () throws(DiskError) -> any DiskFile) throws(DiskError) -> any DiskFile {
        if let file = files.withLock({ $0.value(key) }) { return file }
        let file = try open()
        files.withLock { _ = $0.keep(file, for: key, bytes: 1) }
        return file
    }

    fileprivate func close(_ key: Int) {
        // The last close of a deleted file frees its blocks, which takes too long for the lock.
        let file = files.withLock { files in
            defer { files.remove(key) }
            return files.value(key)
        }
        withExtendedLifetime(file) {}
    }
}

/// Reads one file of a ``DiskStore``.
final class DiskObjectReader: ObjectReader {
    private let disk: any Disk
    private let path: String
    private let name: String
    private let openFiles: OpenFiles
    private let key: Int

    init(disk: any Disk, path: String, name: String, openFiles: OpenFiles) throws(ObjectStoreError) {
        (self.disk, self.path, self.name, self.openFiles, key) = (disk, path, name, openFiles, openFiles.newKey())
        do throws(DiskError) { _ = try file() } catch { throw ObjectStoreError(error) }
    }

    deinit { openFiles.close(key) }

    private func file() throws(DiskError) -> any DiskFile { try openFiles.file(key) { () throws(DiskError) in try disk.open(path) } }

    func invalidate() {
        // A file that cannot be opened is reported by the read that follows.
        if case .success(let file as SystemFile) = Result(catching: file) { file.dropCachedPages() }
    }

    func size() throws(ObjectStoreError) -> Int {
        do throws(DiskError) { return try file().size() } catch { throw ObjectStoreError(error) }
    }

    func read(at offset: Int, into buffer: UnsafeMutableRawBufferPointer) throws(ObjectStoreError) {
        let got: Int
        do throws(DiskError) { got = try file().read(at: offset, into: buffer) } catch { throw ObjectStoreError(error) }
        guard got == buffer.count else {
            throw ObjectStoreError(.notFound, "\(name) ends at byte \(offset + got), before byte \(offset + buffer.count)")
        }
    }
}
