import Glibc
import ObjectStores

/// Opens files and lists folders for a source, and reports each failing path once.
final class FileAccess: ObservedFileSystem {
    private let source: String
    private let world: World
    private let metrics: Metrics
    private var failures: Set<String> = []

    init(source: String, world: World, metrics: Metrics) {
        self.source = source
        self.world = world
        self.metrics = metrics
    }

    func report(_ path: String, _ reason: String) {
        guard failures.insert(path).inserted else { return }
        metrics.add("logship_file_failures_total", [("source", source)])
        world.say("source \(source): \(path): \(reason)")
    }

    func hasReported(_ path: String) -> Bool { failures.contains(path) }

    func forgetFailure(of path: String) { failures.remove(path) }

    /// Opens a file. Reports why it cannot, unless the file is gone.
    func file(at path: String) -> FileView? { reporting(path) { () throws(FileFailure) in try FileView(path) } }

    /// The same for a file that a pattern matches.
    func matchedFile(at path: String, _ unreadable: inout UnreadablePaths) -> FileView? {
        reporting(path) { () throws(FileFailure) in
            do throws(FileFailure) { return try FileView(path) } catch {
                if error.code != ENOENT { unreadable.add(path, error) }
                throw error
            }
        }
    }

    func duplicate(_ descriptor: Int32, path: String) -> FileView? {
        reporting(path) { () throws(FileFailure) in try FileView(descriptor: dup(descriptor)) }
    }

    private func reporting(_ path: String, open: () throws(FileFailure) -> FileView) -> FileView? {
        do throws(FileFailure) { return try open() } catch {
            if error.code != ENOENT { report(path, "cannot be opened: \(error.text)") }
            return nil
        }
    }

    /// Nil: the folder cannot be read, which is reported.
    ///
    /// - Parameter isGuess: the folder may be another program's, so that a missing permission is normal.
    func names(in folder: String, isGuess: Bool = false) -> [String]? {
        do throws(FileFailure) { return try FolderNames.list(folder) } catch {
            if error.code == ENOENT || error.code == ENOTDIR || isGuess && error.code == EACCES { return [] }
            report(folder, "cannot be read: \(error.text)")
            return nil
        }
    }

    var nearby: Nearby { Nearby { [self] in names(in: $0, isGuess: true) ?? [] } }

    /// Finds a file that was renamed or moved nearby.
    ///
    /// - Parameter nodes: a cache of the folders that were listed.
    func moved(_ entry: Positions.Entry, _ nodes: inout [String: [FileNode: String]]) -> (String, FileView)? {
        for folder in nearby.folders(of: entry.path, besides: true) {
            if nodes[folder] == nil { nodes[folder] = nearby.nodes(in: folder) }
            if let path = nodes[folder]?[entry.identity.node], let view = file(at: path), entry.identity.isSame(as: view),
                view.holds(entry.identity, entry.tail)
            {
                return (path, view)
            }
        }
        return nil
    }

    func nearbyFile(namedAfter origin: String, near place: String, where isWanted: (String, FileView) -> Bool) -> (String, FileView)? {
        for folder in nearby.folders(of: place, besides: false) {
            for name in nearby.list(folder)
            where Rotation.areRelated(name, place) || Rotation.shape(name, from: Rotation.name(origin)) != nil {
                let path = "\(folder)/\(name)"
                guard path != place, let view = file(at: path), view.info.st_mode & S_IFMT == S_IFREG else { continue }
                if isWanted(path, view) { return (path, view) }
            }
        }
        return nil
    }
}
