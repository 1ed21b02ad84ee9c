import Glibc
import LogModel
import LogParsing

/// Files to follow, and the labels of their lines.
package struct FileTarget: Equatable {
    /// Identifies a target whose labels are not known yet.
    package var identifier = ""
    var paths: [String]
    var exclude: [String] = []
    /// Nil while they are not known: the files are kept open, but not read.
    package var labels: Fields?

    package init(identifier: String = "", paths: [String], exclude: [String] = [], labels: Fields?) {
        self.identifier = identifier
        self.paths = paths
        self.exclude = exclude
        self.labels = labels
    }

    /// Applies the rules to labels that include `__path__`. Returns nil if they drop the target.
    package static func relabeled(_ labels: Fields, by configs: RelabelConfigs, identifier: String = "") -> FileTarget? {
        guard let result = configs.apply(to: labels), let path = result["__path__"] else { return nil }
        return FileTarget(
            identifier: identifier, paths: [path], exclude: result["__path_exclude__"].map { [$0] } ?? [], labels: result.withoutInternal)
    }

    func matches(_ path: String) -> Bool {
        paths.flatMap(Glob.alternatives).contains { pattern in
            let words = (pattern.hasPrefix("/") ? "/" : "") + pattern.split(separator: "/").joined(separator: "/")
            return fnmatch(words.replacing("**/", with: "*"), path, words.contains("**") ? 0 : FNM_PATHNAME) == 0
        }
            && !exclude.contains { Glob.matches(path, $0) }
    }
}

/// All targets of a source.
struct FileTargets {
    var all: [FileTarget] = []
    /// The source's own globs of excluded files.
    let exclude: [String]

    /// The labels of the target that a path belongs to; nil if it has no target, or the labels are not known yet.
    func labels(of path: String) -> Fields? { isExcluded(path) ? nil : all.first { $0.matches(path) }?.labels }

    func isExcluded(_ path: String) -> Bool { exclude.flatMap(Glob.alternatives).contains { Glob.matches(path, $0) } }
}

/// Tells a ``FileSource`` what to follow. Only the source's thread calls it.
package protocol FileDiscovery: AnyObject {
    /// Called several times a second. Returns all targets, or nil if they have not changed.
    ///
    /// - Parameter hasNewNames: a watched folder has changed.
    func poll(now: Timestamp, hasNewNames: Bool) -> [FileTarget]?
    /// The folders in which new targets appear. If they change, `poll` returns the targets.
    var folders: [String] { get }
    /// Whether the targets that existed at the start are known.
    var isSettled: Bool { get }
}

extension FileOptions {
    /// A file that was written during a stop is read, however long that has lasted.
    func isTooOld(_ info: stat, now: Timestamp, stop: TimeRange?) -> Bool {
        guard let ignoreOlderSeconds, Double(now - info.modified) / 1e9 > ignoreOlderSeconds else { return false }
        guard let stop else { return true }
        return info.modified < stop.start || info.changed > stop.end
    }
}
