import Glibc
import LogModel

extension SystemDisk {
    /// Restricts those entries of a directory to their owner that every user can access, as
    /// releases before 0.7.0 left them. The directory itself may be shared, and stays as it is.
    ///
    /// - Returns: a warning for each entry that stays accessible.
    public func makePrivate(in directory: String, where isOwn: (String) -> Bool) -> [String] {
        let names: [String]
        do throws(DiskError) { names = try list(directory).filter(isOwn) } catch {
            return ["cannot check the permissions of the files in \(directory): \(error)"]
        }
        return names.sorted().compactMap { name in
            let path = directory + "/" + name
            var info = stat()
            guard stat(path, &info) == 0, info.st_mode & S_IRWXO != 0 else { return nil }
            // Some file systems accept a mode without storing it.
            let isChanged = chmod(path, info.st_mode & S_IRWXU) == 0 && stat(path, &info) == 0
            if isChanged && info.st_mode & S_IRWXO == 0 { return nil }
            return "cannot make \(path) private, so other users may be able to read logs: "
                + "run `chmod go=` on it as its owner, or change the mount options"
        }
    }

    /// Gives a new file to the owner of its directory, so that a server can read what a command
    /// has written as root.
    func inheritOwner(_ descriptor: Int32, at path: String) {
        let directory = path.lastIndex(of: "/").map { String(path[...$0]) } ?? "."
        var info = stat()
        guard stat(directory, &info) == 0, info.st_uid != 0 else { return }
        // Root may lack this capability in a container, and then keeps the file.
        _ = fchown(descriptor, info.st_uid, info.st_gid)
    }
}
