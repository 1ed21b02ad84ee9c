import Glibc
import LogModel

/// A directory in which rotated files may appear.
struct Lookout: Hashable {
    var folder: String
    /// A glob of their names before rotation.
    var word: String
    /// Their `filename`, if that is not in `folder`.
    var name: String?
}

/// Learns where followed files are rotated to and how they are renamed, and decides which path a rotated file came from. It does no I/O.
struct RotationSchemes {
    struct FolderState: Equatable {
        var modified: Timestamp
        var lookouts: Set<Lookout>
    }

    /// A change within the same tick of the file system's clock would go unnoticed, so a folder's time is trusted only after this.
    private static let clockTickNanoseconds = 2 * Timestamp.nanosecondsPerSecond

    private let includesHidden: Bool
    /// By `filename`: the folder that its files are rotated to, if that is another (logrotate's `olddir`).
    private var archives: [String: String] = [:]
    /// By `filename`: the shapes of its rotated names.
    private var shapes: [String: Set<String>] = [:]
    /// Folders without unread rotated files.
    private var examined: [String: FolderState] = [:]

    init(includesHidden: Bool) { self.includesHidden = includesHidden }

    var archiveLookouts: [Lookout] {
        archives.map { name, folder in Lookout(folder: folder, word: Glob.escaped(Rotation.name(name)), name: name) }
    }

    /// - Parameter archive: the folder of `path`, if it is not that of `name`.
    mutating func learn(_ name: String, wasRotatedTo path: String, archive: String?) {
        if let archive { archives[name] = archive }
        let own = Rotation.name(name)
        guard !Rotation.isCertain(Rotation.name(path), rotatedFrom: own), let shape = Rotation.shape(Rotation.name(path), from: own),
            !path.hasSuffix(".tmp")
        else { return }
        if shapes[name, default: []].insert(shape).inserted { examined = [:] }
    }

    /// The followed path that a file was rotated from.
    func origin(of name: String, _ lookouts: [Lookout], isExcluded: (String) -> Bool, exists: (String) -> Bool) -> String? {
        func paths(named earlier: String) -> [String] {
            lookouts.filter { fnmatch($0.word, earlier, includesHidden ? 0 : FNM_PERIOD) == 0 }.map {
                $0.name ?? Glob.join($0.folder == "." ? "" : $0.folder, earlier)
            }
        }
        // `app-1.log` may be another program's file, unless `app.log` is known to be rotated like that.
        for (path, known) in shapes where Rotation.shape(name, from: Rotation.name(path)).map(known.contains) == true {
            if paths(named: Rotation.name(path)).contains(path) { return path }
        }
        let earlier = Rotation.earlierNames(of: name).flatMap { earlier in
            paths(named: earlier.name).map { (path: $0, isCertain: earlier.isCertain) }
        }
        // What is rotated from an excluded file is excluded, too.
        if earlier.contains(where: { isExcluded($0.path) }) { return nil }
        let certain = earlier.filter(\.isCertain).map(\.path)
        if let existing = certain.last(where: exists) { return existing }
        guard let first = certain.first, !isExcluded(Glob.join(Rotation.folder(first), name)) else { return nil }
        return first
    }

    func isExamined(_ folder: String, _ state: FolderState) -> Bool { examined[folder] == state }

    /// - Parameter isDecided: false if some file must be examined again.
    mutating func noteExamined(_ folder: String, _ state: FolderState, isDecided: Bool, now: Timestamp) {
        examined[folder] = isDecided && now - state.modified > Self.clockTickNanoseconds ? state : nil
    }

    mutating func forgetFolders(except folders: Set<String>) { examined = examined.filter { folders.contains($0.key) } }
}
