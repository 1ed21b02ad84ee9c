import Glibc
import LogModel

/// Rotated files that were read to their end and closed, but still exist. A writer that has not
/// reopened its log may append to one at any time.
///
/// They hold no descriptors, and a pass checks a limited number of them.
struct RestingFiles {
    struct File {
        var node: FileNode
        var path: String
        /// The followed path that it was rotated from.
        var name: String
        var size: Int64
    }

    private static let checksPerPass = 64

    private(set) var nodes: Set<FileNode> = []
    /// In the order of their next check.
    private var files: [File] = []

    mutating func add(_ file: File) {
        if !nodes.insert(file.node).inserted { files.removeAll { $0.node == file.node } }
        files.insert(file, at: 0)
    }

    /// Removes and returns the files whose size has changed, and forgets those that are gone.
    mutating func takeChanged(_ nearby: Nearby) -> [File] {
        var listings: [String: [FileNode: String]] = [:]
        var changed: [File] = []
        let due = Array(files.prefix(Self.checksPerPass))
        files.removeFirst(due.count)
        for var file in due {
            var size = Self.size(of: file)
            if size == nil {
                // The next rotation has renamed it again.
                let folder = Rotation.folder(file.path)
                if listings[folder] == nil { listings[folder] = nearby.nodes(in: folder) }
                file.path = listings[folder]?[file.node] ?? file.path
                size = Self.size(of: file)
            }
            if size == file.size {
                files.append(file)
                continue
            }
            nodes.remove(file.node)
            if size != nil { changed.append(file) }
        }
        return changed
    }

    private static func size(of file: File) -> Int64? {
        var info = stat()
        return stat(file.path, &info) == 0 && FileNode(info) == file.node
            ? Int64(info.st_size) : nil
    }
}
