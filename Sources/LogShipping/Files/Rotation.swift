/// What rotation makes of names: numbers, dates and endings of packed files.
enum Rotation {
    /// Whether one name may be what rotation made of the other.
    ///
    ///     app.log, app.log.1, app.log.2.gz, app.log-20260701, app-20260701.log, app.log.old
    static func areRelated(_ a: String, _ b: String) -> Bool { root(name(a)) == root(name(b)) }

    static func name(_ path: String) -> String { path.lastIndex(of: "/").map { String(path[path.index(after: $0)...]) } ?? path }

    static func folder(_ path: String) -> String {
        guard let slash = path.lastIndex(of: "/") else { return "." }
        return slash == path.startIndex ? "/" : String(path[..<slash])
    }

    /// The name before it was rotated.
    static func root(_ name: String) -> String {
        var words = name.split(separator: ".", omittingEmptySubsequences: false).map(String.init)
        while words.count > 1, let last = words.last, isAdded(last) { words.removeLast() }
        // A number or a date before the ending: `app.1.log`, `app-20260701.log`.
        if words.count > 2, isAdded(words[words.count - 2]) { words.remove(at: words.count - 2) }
        for index in words.indices.suffix(2) { words[index] = withoutDate(words[index]) }
        return words.joined(separator: ".")
    }

    /// The names that a file may have had before rotation. One with a number in the middle is not certain.
    ///
    ///     app.log.2.gz → app.log.2, app.log        app-20260701.log → app.log        app.1.log → app.log, not certain
    static func earlierNames(of name: String) -> [(name: String, isCertain: Bool)] {
        var (names, rest) = ([(name: String, isCertain: Bool)](), name)
        while true {
            if let dot = rest.lastIndex(of: "."), dot != rest.startIndex, isAdded(String(rest[dot...].dropFirst())) {
                rest = String(rest[..<dot])
            } else if case let shorter = withoutDate(rest), shorter != rest {
                rest = shorter
            } else {
                break
            }
            names.append((rest, true))
        }
        let root = root(name)
        guard root != rest else { return names }
        return names + [(root, rest.count(where: \.isNumber) - root.count(where: \.isNumber) >= 6)]
    }

    /// A name without its numbers and compression: the same for all files that one scheme rotates.
    static func shape(_ name: String) -> String {
        name.split(separator: ".").filter { !compressed.contains(String($0)) }.joined(separator: ".").filter { !$0.isNumber }
    }

    private static let compressed = ["gz", "bz2", "xz", "zst", "Z"]

    private static func isAdded(_ word: String) -> Bool {
        if compressed.contains(word) || ["old", "bak", "prev"].contains(word) { return true }
        return !word.isEmpty && word.utf8.allSatisfy { $0 >= 0x30 && $0 <= 0x39 || $0 == UInt8(ascii: "-") || $0 == UInt8(ascii: "_") }
    }

    /// `log-20260701` → `log`, `app_2026-07-01_10` → `app`; `web-1` stays.
    private static func withoutDate(_ word: String) -> String {
        let bytes = Array(word.utf8)
        let count = bytes.reversed().prefix { $0 >= 0x30 && $0 <= 0x39 || $0 == UInt8(ascii: "-") || $0 == UInt8(ascii: "_") }.count
        let end = bytes.suffix(count)
        guard count < bytes.count, let first = end.first, first == UInt8(ascii: "-") || first == UInt8(ascii: "_"),
            end.count(where: { $0 >= 0x30 && $0 <= 0x39 }) >= 6
        else { return word }
        return String(decoding: bytes.dropLast(count), as: UTF8.self)
    }
}
