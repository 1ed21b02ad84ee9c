import FoundationEssentials
import Glibc
import LogModel
import ObjectStores
import ServerSupport

/// A configuration file or a directory, by its absolute path.
struct HostFile {
    let path: String

    init(_ path: String) {
        let base = path.hasPrefix("/") ? "" : FileManager.default.currentDirectoryPath + "/"
        self.path =
            "/" + (base + path).split(separator: "/").filter { $0 != "." }.joined(separator: "/")
    }

    var parent: HostFile {
        HostFile("/" + path.split(separator: "/").dropLast().joined(separator: "/"))
    }

    /// The target of any symbolic links.
    var resolved: HostFile {
        guard let target = realpath(path, nil) else { return self }
        defer { free(target) }
        return HostFile(String(cString: target))
    }

    var status: stat? {
        var status = stat()
        return stat(path, &status) == 0 ? status : nil
    }

    var exists: Bool { status != nil }

    /// Whether the effective user can open it.
    var isReadable: Bool { (try? SystemDisk().open(path)) != nil }

    func sibling(_ name: String) -> HostFile { HostFile(parent.path + "/" + name) }

    func isWithin(_ directory: String) -> Bool { (path + "/").hasPrefix(directory + "/") }

    func read() throws -> String { try TextFile.read(path) }

    /// Replaces the file atomically. An existing file keeps its owner and mode.
    ///
    /// - Parameter group: of a new file, if root writes it.
    func write(_ text: String, mode: mode_t, group: gid_t? = nil) throws {
        let target = resolved
        let old = target.status
        try parent.makeDirectory(mode: mode & 0o044 == 0 ? 0o700 : 0o755)
        var temporary = Array((target.path + ".XXXXXX").utf8CString)
        let descriptor = mkstemp(&temporary)
        guard descriptor >= 0 else { throw DiskError("write", path, errno) }
        defer {
            close(descriptor)
            unlink(temporary)
        }
        let user = (old ?? parent.status)?.st_uid ?? 0
        guard geteuid() != 0 || fchown(descriptor, user, old?.st_gid ?? group ?? 0) == 0,
            fchmod(descriptor, (old?.st_mode ?? mode) & 0o777) == 0,
            Glibc.write(descriptor, text, text.utf8.count) == text.utf8.count,
            fsync(descriptor) == 0, rename(temporary, target.path) == 0
        else { throw DiskError("write", path, errno) }
        try SystemDisk().syncDirectory(target.parent.path)
    }

    /// Creates the directory and its missing parents, which all users can enter.
    func makeDirectory(mode: mode_t) throws {
        if exists { return }
        try parent.makeDirectory(mode: 0o755)
        guard mkdir(path, mode) == 0, chmod(path, mode) == 0 else {
            throw DiskError("create directory", path, errno)
        }
    }
}
