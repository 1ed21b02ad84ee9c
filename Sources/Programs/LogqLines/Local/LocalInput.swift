import Glibc
import LogModel

/// The files and pipes that a query reads without a server.
package struct LocalInput {
    package static let standardInput = "-"

    /// With the files of folders in place of those.
    package var paths: [String] = []
    package private(set) var hasSeveralFiles: Bool
    /// Nil for all entries.
    package var range: TimeRange? {
        didSet {
            let distance = range?.end.saturatingSubtract(WallClock.system.now()).magnitude ?? 0
            isOpenEnded = distance < Timestamp.nanosecondsPerSecond
        }
    }
    /// For the days of `stats`; nil for UTC.
    package var zone: String?
    /// Whether a search waits for files to grow.
    package var follows = false
    /// False makes each line an entry of the present moment, as `--stdin` does.
    package var detects = true
    /// Whether the result is divided by time, as with `stats … by time()`.
    package var hasSteps = false
    /// Parses all text, for comparison with the result of skipping.
    var isPlain = getenv("LOGQ_PLAIN") != nil

    /// A range up to now includes what is written while the command runs.
    private(set) var isOpenEnded = true
    /// Those that were found in folders, where other files than logs are usual.
    private var foundPaths = Set<String>()
    private var hiddenPaths: [String] = []
    private var visited = Set<[UInt64]>()

    /// - Parameter paths: files, folders and `-`; none means stdin.
    package init(paths: [String]) throws(CommandFailure) {
        hasSeveralFiles = paths.count > 1
        for path in paths.isEmpty ? [Self.standardInput] : paths {
            var info = stat()
            if path != Self.standardInput, stat(path, &info) == 0, info.type == S_IFDIR {
                hasSeveralFiles = true
                add(folder: path)
            } else {
                self.paths.append(path)
            }
        }
        if !hiddenPaths.isEmpty {
            let hidden = InputNotes.list(hiddenPaths.sorted())
            Notes.print(["skipped \(hidden): hidden files and folders are read only if named"])
        }
        if self.paths.isEmpty {
            throw CommandFailure(sentence: "no files in \(paths.joined(separator: ", "))")
        }
    }

    /// Continues after a file that cannot be read, as grep does, and returns that failure.
    func forEachPath(_ body: (String) throws -> Void) throws -> CommandFailure? {
        var failedCount = 0
        for path in paths {
            do { try body(path) } catch let failure as InputFile.Failure {
                guard hasSeveralFiles else { throw CommandFailure(sentence: failure.sentence) }
                if failure.isBinary && foundPaths.contains(path) {
                    StandardError.print("logq: skipped \(path), which is not text")
                } else {
                    StandardError.print("logq: \(failure.sentence)")
                    failedCount += 1
                }
            }
        }
        if failedCount == 0 { return nil }
        return CommandFailure(
            sentence: "the result is incomplete: cannot read \(failedCount) of \(paths.count) files"
        )
    }

    /// Adds each file once, however many links it has, and the rotated ones of a log oldest first.
    private mutating func add(folder: String) {
        // Opening it as a file reports the reason.
        guard let names = Self.names(in: folder) else { return paths.append(folder) }
        var members: [(order: (String, Timestamp, String), path: String, info: stat)] = []
        for name in names {
            let path = folder + (folder.hasSuffix("/") ? "" : "/") + name
            var info = stat()
            if name.hasPrefix(".") {
                hiddenPaths.append(path)
            } else if stat(path, &info) == 0 {
                let stem = String(name.prefix { $0 != "." })
                members.append(((stem, info.modified, name), path, info))
            } else if errno != ENOENT {
                paths.append(path)
            }
        }
        for (_, path, info) in members.sorted(by: { $0.order < $1.order })
        where visited.insert(info.identity).inserted {
            if info.type == S_IFDIR { add(folder: path) }
            guard info.type == S_IFREG, !info.isStandardOutput else { continue }
            paths.append(path)
            foundPaths.insert(path)
        }
    }

    /// Returns the names in a folder, or nil if it cannot be read.
    package static func names(in folder: String) -> [String]? {
        guard let directory = opendir(folder) else { return nil }
        defer { closedir(directory) }
        var names: [String] = []
        while let entry = readdir(directory) {
            let name = withUnsafeBytes(of: &entry.pointee.d_name) {
                String(decoding: $0.prefix { $0 != 0 }, as: UTF8.self)
            }
            if name != "." && name != ".." { names.append(name) }
        }
        return names
    }
}

extension stat {
    var type: mode_t { st_mode & S_IFMT }
    var identity: [UInt64] { [UInt64(st_dev), UInt64(st_ino)] }

    var modified: Timestamp {
        Int64(st_mtim.tv_sec).saturatingMultiply(by: .nanosecondsPerSecond)
            .saturatingAdd(Int64(st_mtim.tv_nsec))
    }

    /// A search of its own output would never end.
    var isStandardOutput: Bool {
        var output = stat()
        return type == S_IFREG && fstat(STDOUT_FILENO, &output) == 0 && output.identity == identity
    }
}
