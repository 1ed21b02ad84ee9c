import Glibc

/// Where rotation moves files: beside the old place, below it, or to a folder beside it.
struct Nearby {
    private static let foldersMax = 200

    /// The names in a folder.
    let list: (String) -> [String]

    /// - Parameter besides: also folders beside that of the file. Texts are only compared within its own: others may have the same names.
    func folders(of path: String, besides: Bool) -> [String] {
        var folders: [String] = []
        // Kubernetes' paths are links: the file is renamed where it is.
        for place in Set([path, Self.realpath(path)]).sorted() {
            let own = Rotation.folder(place)
            folders += [own] + below(own) + (besides ? below(Rotation.folder(own)) : [])
        }
        var seen: Set<String> = []
        return Array(folders.filter { seen.insert($0).inserted }.prefix(Self.foldersMax))
    }

    private func below(_ folder: String) -> [String] {
        list(folder).map { folder == "/" ? "/\($0)" : "\(folder)/\($0)" }.filter { path in
            var info = stat()
            return lstat(path, &info) == 0 && info.st_mode & S_IFMT == S_IFDIR
        }
    }

    static func realpath(_ path: String) -> String {
        guard let real = Glibc.realpath(path, nil) else { return path }
        defer { free(real) }
        return String(cString: real)
    }

    func nodes(in folder: String) -> [FileNode: String] {
        var nodes: [FileNode: String] = [:]
        for name in list(folder) {
            var info = stat()
            if lstat("\(folder)/\(name)", &info) == 0, info.st_mode & S_IFMT == S_IFREG { nodes[FileNode(info)] = "\(folder)/\(name)" }
        }
        return nodes
    }
}
