import CShims
import LogModel

#if canImport(Glibc)
    import Glibc
#else
    import Darwin
#endif

/// The disk of this machine, by POSIX calls. Only the owner has access to what it creates.
public struct SystemDisk: Disk {
    private let removed: RemovedFiles?

    /// - Parameter removed: gives the space of large files back by and by; nil: it is free at once.
    public init(removed: RemovedFiles? = nil) {
        self.removed = removed
    }

    public func create(_ path: String) throws(DiskError) -> any DiskFile {
        let descriptor = Glibc.open(path, O_RDWR | O_CREAT | O_EXCL | O_CLOEXEC, 0o600)
        guard descriptor >= 0 else { throw DiskError("create", path, errno) }
        if geteuid() == 0 { inheritOwner(descriptor, at: path) }
        return SystemFile(descriptor, path)
    }

    public func open(_ path: String) throws(DiskError) -> any DiskFile {
        let descriptor = Glibc.open(path, O_RDONLY | O_CLOEXEC)
        guard descriptor >= 0 else { throw DiskError("open", path, errno) }
        return SystemFile(descriptor, path)
    }

    public func remove(_ path: String) throws(DiskError) {
        let held = removed == nil ? nil : RemovedFiles.Held(path)
        guard unlink(path) == 0 else { throw DiskError("remove", path, errno) }
        if let held { removed?.take(held) }
    }

    public func rename(_ from: String, to: String) throws(DiskError) {
        guard Glibc.rename(from, to) == 0 else { throw DiskError("rename", from, errno) }
    }

    public func makeDirectory(_ path: String) throws(DiskError) {
        let mode: mode_t = 0o700
        if mkdir(path, mode) == 0 { return }
        switch errno {
        case EEXIST:
            var info = stat()
            guard stat(path, &info) == 0 else { throw DiskError("create directory", path, errno) }
            guard info.st_mode & S_IFMT == S_IFDIR else { throw DiskError("create directory", path, ENOTDIR) }
        case ENOENT:
            guard let slash = path.lastIndex(of: "/"), slash != path.startIndex else {
                throw DiskError("create directory", path, ENOENT)
            }
            try makeDirectory(String(path[..<slash]))
            guard mkdir(path, mode) == 0 || errno == EEXIST else { throw DiskError("create directory", path, errno) }
        default:
            throw DiskError("create directory", path, errno)
        }
    }

    public func list(_ path: String) throws(DiskError) -> [String] {
        guard let folder = opendir(path) else { throw DiskError("list", path, errno) }
        defer { closedir(folder) }
        var names: [String] = []
        while true {
            // Its end and its failure look alike but for errno (man 3 readdir).
            errno = 0
            guard let entry = readdir(folder) else {
                guard errno == 0 else { throw DiskError("list", path, errno) }
                return names
            }
            let name = withUnsafePointer(to: &entry.pointee.d_name) { pointer in
                pointer.withMemoryRebound(to: CChar.self, capacity: Int(NAME_MAX) + 1) { String(cString: $0) }
            }
            if name != "." && name != ".." { names.append(name) }
        }
    }

    public func syncDirectory(_ path: String) throws(DiskError) {
        let descriptor = Glibc.open(path, O_RDONLY | O_DIRECTORY | O_CLOEXEC)
        guard descriptor >= 0 else { throw DiskError("open directory", path, errno) }
        defer { close(descriptor) }
        guard fsync(descriptor) == 0 else { throw DiskError("fsync directory", path, errno) }
    }

    public func freeBytes(_ path: String) throws(DiskError) -> Int { try FileSystemSpace(at: path).freeBytes }
}

final class SystemFile: DiskFile {
    private let descriptor: Int32
    private let path: String

    init(_ descriptor: Int32, _ path: String) {
        self.descriptor = descriptor
        self.path = path
    }

    deinit { close(descriptor) }

    func append(_ bytes: UnsafeRawBufferPointer) throws(DiskError) {
        var rest = bytes
        while !rest.isEmpty {
            let written = write(descriptor, rest.baseAddress, rest.count)
            if written < 0 {
                if errno == EINTR { continue }
                throw DiskError("write", path, errno)
            }
            rest = UnsafeRawBufferPointer(rebasing: rest[written...])
        }
    }

    func sync() throws(DiskError) {
        // fdatasync is enough: it also flushes the metadata needed to read the bytes back (man 2 fdatasync).
        guard fdatasync(descriptor) == 0 else { throw DiskError("fdatasync", path, errno) }
    }

    func beginSync() { shim_begin_sync(descriptor) }

    /// Asks the kernel to drop the file's clean pages, so that the next read comes from the device.
    func dropCachedPages() { _ = posix_fadvise(descriptor, 0, 0, POSIX_FADV_DONTNEED) }

    func truncate(to size: Int) throws(DiskError) {
        guard ftruncate(descriptor, size) == 0, lseek(descriptor, size, SEEK_SET) == size else { throw DiskError("truncate", path, errno) }
    }

    func read(at offset: Int, into buffer: UnsafeMutableRawBufferPointer) throws(DiskError) -> Int {
        var done = 0
        while done < buffer.count {
            let got = pread(descriptor, buffer.baseAddress! + done, buffer.count - done, offset + done)
            if got < 0 {
                if errno == EINTR { continue }
                throw DiskError("read", path, errno)
            }
            if got == 0 { break }
            done += got
        }
        return done
    }

    func size() throws(DiskError) -> Int {
        var info = stat()
        guard fstat(descriptor, &info) == 0 else { throw DiskError("stat", path, errno) }
        return Int(info.st_size)
    }
}
