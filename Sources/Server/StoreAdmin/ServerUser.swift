import Glibc
import LogModel
import ObjectStores

/// The owner of the data directory, who cannot read the private files that root writes.
struct ServerUser {
    private let user: uid_t
    private let group: gid_t

    /// Returns nil unless root runs this process for another user's directory.
    init?(ofDirectory directory: String) {
        var info = stat()
        guard geteuid() == 0, stat(directory, &info) == 0, info.st_uid != 0 else { return nil }
        user = info.st_uid
        group = info.st_gid
    }

    /// Takes over root's files in a directory, if that belongs to this user.
    ///
    /// - Returns: a warning if it fails.
    func adoptFiles(in directory: String) -> [String] {
        let descriptor = open(directory, O_RDONLY | O_DIRECTORY | O_CLOEXEC)
        guard descriptor >= 0 else { return [] }
        defer { close(descriptor) }
        var info = stat()
        guard fstat(descriptor, &info) == 0, info.st_uid == user else { return [] }
        do throws(DiskError) { try adoptEntries(of: descriptor) } catch {
            let remedy = "run `chown -R \(user):\(group)` on it"
            return ["the server's user cannot read all of \(directory): \(remedy) (\(error))"]
        }
        return []
    }

    /// Works through descriptors, so that no symbolic link leads out of the directory.
    private func adoptEntries(of directory: Int32) throws(DiskError) {
        for name in try SystemDisk().list("/proc/self/fd/\(directory)") where name != "lost+found" {
            let entry = openat(directory, name, O_RDONLY | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC)
            guard entry >= 0 else { throw DiskError("open", name, errno) }
            defer { close(entry) }
            var info = stat()
            guard fstat(entry, &info) == 0 else { throw DiskError("stat", name, errno) }
            if info.st_mode & S_IFMT == S_IFDIR { try adoptEntries(of: entry) }
            if info.st_uid == 0, fchown(entry, user, group) != 0 {
                throw DiskError("chown", name, errno)
            }
        }
    }
}
