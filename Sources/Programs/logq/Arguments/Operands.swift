import Glibc

/// The positional arguments of a search, divided into words and files.
struct Operands {
    private static let logSuffixes = [
        ".log", ".jsonl", ".ndjson", ".gz", ".zst", ".xz", ".bz2",
    ]
    private static let pathPrefixes = ["./", "../", "~/", "/var/log/"]

    var words: [String] = []
    var paths: [String] = []
    /// About arguments that could have been either.
    var notes: [String] = []

    /// - Parameter hasPattern: a flag says what to find, so the first argument is like the others.
    init(_ arguments: [String], hasPattern: Bool = false) {
        for (index, argument) in arguments.enumerated() {
            let isFirst = index == 0 && !hasPattern
            if isFirst ? Self.startsWithPath(arguments) : Self.isPath(argument) {
                paths.append(argument)
            } else {
                words.append(argument)
            }
        }
        for word in words where paths.isEmpty && Self.exists(word) {
            let path = word.hasPrefix("/") ? word + "/." : "./" + word
            notes.append("searching for the word \(word): to read that path, write \(path)")
        }
        for path in paths where Self.isBare(path) && Self.isDirectory(path) {
            notes.append("reading the directory \(path): to search for that word, put it first")
        }
    }

    static func isDirectory(_ path: String) -> Bool { kind(of: path) == S_IFDIR }

    static func exists(_ path: String) -> Bool { path == "-" || kind(of: path) != nil }

    static func isLogFile(_ text: String) -> Bool { kind(of: text) == S_IFREG && namesLog(text) }

    /// A missing file counts too, so that it is reported instead of searched for.
    private static func isPath(_ text: String) -> Bool {
        if isRoute(text) { return false }
        if exists(text) || namesLog(text) { return true }
        guard let slash = text.lastIndex(of: "/") else { return false }
        return isDirectory(String(text[..<slash]))
    }

    /// The first argument is what grep would search for, so it takes more evidence.
    private static func startsWithPath(_ arguments: [String]) -> Bool {
        let first = arguments[0]
        if first == "-" { return true }
        if isBare(first) || isRoute(first) { return false }
        if isLogFile(first) { return true }
        if arguments.dropFirst().contains(where: isPath) {
            return kind(of: first) == S_IFREG && !first.hasPrefix("/etc/")
        }
        return !StandardInput.isPiped && (exists(first) || namesLog(first))
    }

    /// `/`, `/home` and `/media/` are directories, but more likely the paths of requests.
    private static func isRoute(_ text: String) -> Bool {
        text.hasPrefix("/") && text.split(separator: "/").count < 2 && isDirectory(text)
            && !["/log", "/tmp"].contains(where: text.hasPrefix)
    }

    private static func isBare(_ text: String) -> Bool { !text.contains { "./".contains($0) } }

    private static func namesLog(_ text: String) -> Bool {
        if text.contains(where: { " =:|\"\\".contains($0) }) { return false }
        return logSuffixes.contains(where: text.hasSuffix) || text.contains(".log.")
            || pathPrefixes.contains(where: text.hasPrefix)
    }

    private static func kind(of path: String) -> mode_t? {
        var status = stat()
        return stat(path, &status) == 0 ? status.st_mode & S_IFMT : nil
    }
}
