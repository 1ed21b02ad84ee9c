/// What rotation makes of names: numbers, dates and the extensions of compressed files.
enum Rotation {
    /// Whether one name may be what rotation made of the other.
    static func areRelated(_ a: String, _ b: String) -> Bool { root(name(a)) == root(name(b)) }

    static func name(_ path: String) -> String { path.lastIndex(of: "/").map { String(path[path.index(after: $0)...]) } ?? path }

    static func folder(_ path: String) -> String {
        guard let slash = path.lastIndex(of: "/") else { return "." }
        return slash == path.startIndex ? "/" : String(path[..<slash])
    }

    /// The name before it was rotated.
    static func root(_ name: String) -> String { earlierNames(of: name).last?.name ?? name }

    /// Whether only rotation makes `name` of `origin`.
    static func isCertain(_ name: String, rotatedFrom origin: String) -> Bool { earlierNames(of: name).contains { $0 == (origin, true) } }

    /// Whether only rotation writes such a name: `app.log.1`, but not `app-20260701.log`.
    static func hasRotatedEnding(_ name: String) -> Bool { earlierNames(of: name).contains { $0.isCertain && name.hasPrefix($0.name) } }

    /// The names that a file may have had before, the latest first. A number in the middle, or `.bak`, may not be rotation's work.
    ///
    ///     app.log.2.gz → app.log.2, app.log        app-2026-07-01T10-00.5.log → app.log        app.1.log → app.log, not certain
    static func earlierNames(of name: String) -> [(name: String, isCertain: Bool)] {
        var (names, rest, isCertain) = ([(name: String, isCertain: Bool)](), name[...], true)
        while true {
            let (stem, ending) = split(rest)
            if !ending.isEmpty && (compressed.contains(ending) || [".old", ".bak", ".prev"].contains(ending) || isNumber(ending)) {
                rest = stem
                if ending == ".bak" || ending == ".prev" { isCertain = false }
            } else if let shorter = withoutDate(rest) {
                rest = shorter
            } else {
                if let shorter = withoutDate(stem) { return names + [(String(shorter + ending), isCertain)] }
                let (base, number) = split(stem)
                return isNumber(number) ? names + [(String(base + ending), false)] : names
            }
            names.append((String(rest), isCertain))
        }
    }

    /// What rotation has added to the stem of `origin`, without digits and compression: the same for all files of one scheme.
    /// Nil if `name` has another stem.
    static func shape(_ name: String, from origin: String) -> String? {
        let (stem, (plain, ending)) = (split(origin[...]).stem, split(name[...]))
        guard name.hasPrefix(stem), name != origin else { return nil }
        let added = (compressed.contains(ending) ? plain : name[...]).dropFirst(stem.count)
        return added.first.map("-_.".contains) == true ? added.filter { !$0.isNumber } : nil
    }

    private static let compressed: [Substring] = [".gz", ".bz2", ".xz", ".zst", ".Z", ".zip"]

    private static func split(_ name: Substring) -> (stem: Substring, ending: Substring) {
        guard let dot = name.lastIndex(of: "."), dot != name.startIndex else { return (name, "") }
        return (name[..<dot], name[dot...])
    }

    private static func isNumber(_ ending: Substring) -> Bool {
        ending.count > 1 && ending.dropFirst().allSatisfy { $0.isASCII && $0.isNumber || $0 == "-" || $0 == "_" }
    }

    /// `log-20260701` → `log`, `app.2026-07-01T10.1` → `app`, `web-1-2026-07-01` → `web-1`; nil for `web-1`.
    private static func withoutDate(_ word: Substring) -> Substring? {
        let tail = word.suffix(word.reversed().prefix { $0.isASCII && $0.isNumber || "-_.:TZ".contains($0) }.count)
        let starts = tail.indices.filter { index in
            index != word.startIndex && "-_.".contains(tail[index]) && tail[index...].count(where: \.isNumber) >= 6
        }
        // A date's first number has at least two digits.
        return starts.first { tail[$0...].dropFirst().prefix(while: \.isNumber).count >= 2 }.map { word[..<$0] }
    }
}
