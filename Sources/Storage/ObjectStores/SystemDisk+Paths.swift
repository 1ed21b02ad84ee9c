import LogModel

#if canImport(Glibc)
    import Glibc
#else
    import Darwin
#endif

extension SystemDisk {
    /// Gives an immutable file a second name. Returns false where the file system cannot.
    public func linkIfPossible(_ from: String, to: String) throws(DiskError) -> Bool {
        if link(from, to) == 0 { return true }
        // Another file system, one without links, or too many of them.
        guard [EXDEV, EPERM, EOPNOTSUPP, EMLINK].contains(errno) else { throw DiskError("link", from, errno) }
        return false
    }

    public func exists(_ path: String) -> Bool { access(path, F_OK) == 0 }

    /// Returns whether both paths exist and lead to one file or directory.
    public func isSameFile(_ first: String, _ second: String) -> Bool {
        var (one, other) = (stat(), stat())
        return stat(first, &one) == 0 && stat(second, &other) == 0 && one.st_dev == other.st_dev && one.st_ino == other.st_ino
    }

    /// Returns whether both paths exist on one file system.
    public func isSameFileSystem(_ first: String, _ second: String) -> Bool {
        var (one, other) = (stat(), stat())
        return stat(first, &one) == 0 && stat(second, &other) == 0 && one.st_dev == other.st_dev
    }

    /// Returns the path if it exists, and otherwise the directory in which it would be created.
    public func nearestExisting(_ path: String) -> String {
        if exists(path) { return path }
        guard let slash = path.lastIndex(of: "/") else { return "." }
        return slash == path.startIndex ? "/" : nearestExisting(String(path[..<slash]))
    }

    /// Returns the allocated bytes and the inodes of a file or tree, without what cannot be read.
    public func usage(of path: String) -> (bytes: Int, files: Int) {
        var info = stat()
        guard lstat(path, &info) == 0 else { return (0, 0) }
        var total = (bytes: Int(info.st_blocks) * 512, files: 1)
        guard info.st_mode & S_IFMT == S_IFDIR else { return total }
        for name in (try? list(path)) ?? [] {
            let child = usage(of: path + "/" + name)
            total.bytes += child.bytes
            total.files += child.files
        }
        return total
    }

    /// Returns false for a symbolic link.
    public func isDirectory(_ path: String) -> Bool {
        var info = stat()
        return lstat(path, &info) == 0 && info.st_mode & S_IFMT == S_IFDIR
    }

    /// Removes temporary or superseded files as far as possible; the caller's next run finds what stays.
    public func removeTree(_ path: String) {
        guard isDirectory(path) else {
            _ = unlink(path)
            return
        }
        for name in (try? list(path)) ?? [] { removeTree(path + "/" + name) }
        rmdir(path)
    }
}
