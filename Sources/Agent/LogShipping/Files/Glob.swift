import Glibc
import LogModel
import ObjectStores

/// File name patterns: what the shell knows with `{a,b}`, and `**` for folders at any depth; at the end it stands for every file below.
package enum Glob {
    /// What was found, and where it was looked for.
    struct Found {
        /// For `fnmatch`.
        var flags: Int32
        var paths: [String] = []
        /// Folders in which a further file would be one of these.
        var folders: Set<String> = []
        /// Each folder in which files were looked for, with the last word of the pattern.
        var leaves: [(folder: String, word: String)] = []
        /// Paths that could not be listed or examined, with the reason.
        var failures: [String: FileFailure] = [:]
    }

    static func expand(_ patterns: [String], except excluded: [String], includesHidden: Bool = false) -> Found {
        var found = Found(flags: includesHidden ? 0 : FNM_PERIOD)
        var seen: Set<String> = []
        let excluded = excluded.flatMap(alternatives)
        for pattern in patterns.flatMap(alternatives) {
            let isAbsolute = pattern.hasPrefix("/")
            var words = pattern.split(separator: "/").map(String.init)
            if words.last == "**" { words.append("*") }
            var paths: [String] = []
            walk(isAbsolute ? "/" : "", words[...], 0, &paths, &found)
            for path in paths where seen.insert(path).inserted && !excluded.contains(where: { matches(path, $0) }) {
                found.paths.append(path)
            }
        }
        found.failures = found.failures.filter { path, _ in !excluded.contains { matches(path, $0) || matches(path + "/", $0) } }
        return found
    }

    /// `/var/{log,tmp}/*.{a,b}` → four patterns.
    static func alternatives(_ pattern: String) -> [String] {
        guard let open = pattern.firstIndex(of: "{") else { return [pattern] }
        var depth = 0
        var start = pattern.index(after: open)
        var words: [Substring] = []
        for index in pattern.indices[open...] {
            switch pattern[index] {
            case "{": depth += 1
            case ",":
                if depth == 1 {
                    words.append(pattern[start..<index])
                    start = pattern.index(after: index)
                }
            case "}":
                depth -= 1
                guard depth == 0 else { continue }
                words.append(pattern[start..<index])
                // `{x}` is no choice: a name may have it.
                let rest = alternatives(String(pattern[pattern.index(after: index)...]))
                let before = pattern[..<open]
                if words.count < 2 { return rest.map { "\(before){\(words[0])}\($0)" } }
                return words.flatMap { word in alternatives(String(word)).flatMap { word in rest.map { "\(before)\(word)\($0)" } } }
            default: break
            }
        }
        return [pattern]
    }

    /// Depth of folders that `**` goes down.
    private static let depthMax = 32

    private static func walk(_ folder: String, _ words: ArraySlice<String>, _ depth: Int, _ paths: inout [String], _ found: inout Found) {
        guard let word = words.first else { return }
        let rest = words.dropFirst()
        if word == "**" {
            walk(folder, rest, depth, &paths, &found)
            if depth >= depthMax { return }
            for name in names(folder, &found) {
                let path = join(folder, name)
                // Links may lead in circles.
                if kind(path, follows: false, &found) == S_IFDIR { walk(path, words, depth + 1, &paths, &found) }
            }
            return
        }
        if rest.isEmpty { found.leaves.append((folder.isEmpty ? "." : folder, word)) }
        if !word.contains(where: { "*?[\\".contains($0) }) {
            let path = join(folder, word)
            let kind = kind(path, follows: true, &found)
            // Also what is not there yet: it will be created in this folder.
            if rest.isEmpty || kind != S_IFDIR { found.folders.insert(folder.isEmpty ? "." : folder) }
            if rest.isEmpty {
                if kind == S_IFREG { paths.append(path) }
            } else if kind == S_IFDIR {
                walk(path, rest, depth, &paths, &found)
            }
            return
        }
        for name in names(folder, &found) where fnmatch(word, name, found.flags) == 0 {
            let path = join(folder, name)
            if rest.isEmpty {
                if kind(path, follows: true, &found) == S_IFREG { paths.append(path) }
            } else if kind(path, follows: true, &found) == S_IFDIR {
                walk(path, rest, depth, &paths, &found)
            }
        }
    }

    /// Sorted, so that files are found in the same order each time.
    private static func names(_ folder: String, _ found: inout Found) -> [String] {
        let folder = folder.isEmpty ? "." : folder
        found.folders.insert(folder)
        do throws(FileFailure) { return try FolderNames.list(folder) } catch {
            if error.code != ENOENT && error.code != ENOTDIR { found.failures[folder] = error }
            return []
        }
    }

    /// A pattern that matches only this text.
    package static func escaped(_ text: String) -> String { String(text.flatMap { "*?[\\".contains($0) ? ["\\", $0] : [$0] }) }

    static func join(_ folder: String, _ name: String) -> String {
        folder.isEmpty ? name : folder == "/" ? "/\(name)" : "\(folder)/\(name)"
    }

    private static func kind(_ path: String, follows: Bool, _ found: inout Found) -> mode_t? {
        var info = stat()
        if (follows ? stat(path, &info) : lstat(path, &info)) == 0 { return info.st_mode & S_IFMT }
        let code = errno
        if code != ENOENT && code != ENOTDIR { found.failures[path] = FileFailure(code: code) }
        return nil
    }

    static func matches(_ path: String, _ pattern: String) -> Bool {
        // `**` is any text for fnmatch without FNM_PATHNAME, as is `*`: an exclusion may be wide.
        fnmatch(pattern, path, 0) == 0 || fnmatch(pattern, Rotation.name(path), 0) == 0
    }
}

/// Names in a folder.
package enum FolderNames {
    package static func list(_ folder: String) throws(FileFailure) -> [String] {
        do { return try SystemDisk().list(folder).sorted() } catch { throw FileFailure(code: error.code) }
    }
}
