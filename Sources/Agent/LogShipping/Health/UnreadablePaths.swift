import Glibc
import LogModel

/// Decides which of the paths that a scan cannot read are failures of its source.
///
/// A pattern such as `/var/log/*/*.log` also matches what the system keeps private. That is only
/// noted, unless it was read before.
struct UnreadablePaths {
    private var found: [String: FileFailure] = [:]
    /// The failures of the previous scan, which outlast the positions of their files.
    private var failing: Set<String> = []

    mutating func add(_ path: String, _ failure: FileFailure) { found[path] = failure }

    /// Ends a scan.
    ///
    /// - Parameter wasRead: whether the file, or one in the directory, has ever been opened.
    mutating func judge(
        patterns: [String], wasRead: (String) -> Bool
    ) -> (problems: [String: SourceProblem], notes: [String]) {
        var problems: [String: SourceProblem] = [:]
        var notes: [String] = []
        let specific = found.isEmpty ? [] : Self.specificParts(of: patterns)
        for (path, failure) in exchange(&found, with: [:]) {
            guard failure.code == EACCES || failure.code == EPERM else {
                problems[path] = SourceProblem(failure.text, remedy: Self.diskRemedy)
                continue
            }
            let isWanted =
                failing.contains(path) || specific.contains { Self.leads(path, to: $0) }
                || Self.isApplicationLog(path) || wasRead(path)
            if isWanted && !path.hasSuffix("/lost+found") {
                problems[path] = SourceProblem(failure.text, remedy: Self.permissionRemedy)
            } else {
                notes.append("Skipped \(path): \(failure.text)")
            }
        }
        failing = Set(problems.keys)
        return (problems, notes)
    }

    static let diskRemedy = "Check the path, its disk, and logship's limit of open files"
    private static let permissionRemedy =
        "Let logship's user read it, also after rotation, or add it to the source's `exclude`"

    /// Returns the words of each pattern. One that sweeps a directory of many programs is cut to
    /// that directory: `/var/log`, or any that is swept at several depths.
    private static func specificParts(of patterns: [String]) -> [[Substring]] {
        let all = patterns.flatMap(Glob.alternatives).map { $0.split(separator: "/") }
        func root(_ words: [Substring]) -> [Substring] { words.prefix { !$0.hasPrefix("*") } }
        let depths = Dictionary(grouping: all, by: root).mapValues { Set($0.map(\.count)).count }
        return all.map { words in
            let root = root(words)
            return root.suffix(2) == ["var", "log"] || depths[root] != 1 ? root : words
        }
    }

    /// Whether the path matches the pattern, or is a directory on the way to it.
    private static func leads(_ path: String, to pattern: [Substring]) -> Bool {
        let names = path.split(separator: "/")
        let fixed = pattern.prefix { $0 != "**" }
        guard names.count <= fixed.count || fixed.count < pattern.count else { return false }
        return zip(fixed, names).allSatisfy { fnmatch(String($0), String($1), 0) == 0 }
    }

    private static func isApplicationLog(_ path: String) -> Bool {
        var info = stat()
        guard stat(path, &info) == 0 else { return false }
        return info.st_mode & S_IFMT == S_IFREG && info.st_uid != 0 && info.st_size > 0
    }
}
