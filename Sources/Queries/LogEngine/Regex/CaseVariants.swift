import LogModel
import LogScan

/// The spellings of a character that a case-insensitive regular expression may match.
enum CaseVariants {
    /// No other character has a case. The first query that needs the table pays for each of these.
    private static let casedRanges: [Range<UInt32>] = [0..<0x2E00, 0xA600..<0xAC00, 0xFB00..<0x11900, 0x16E00..<0x16F00, 0x1D400..<0x1EA00]

    /// Each costs three searches.
    private static let phrasesMax = 4

    /// The UTF-8 of the cased characters, by ``key(_:)``.
    private static let table: [String: [[UInt8]]] = {
        var table: [String: [[UInt8]]] = [:]
        for value in casedRanges.joined() {
            guard let scalar = Unicode.Scalar(value), scalar.properties.isCased || scalar.properties.changesWhenCaseMapped else { continue }
            table[key(scalar), default: []].append(Array(String(scalar).utf8))
        }
        return table
    }()

    /// Equal for all characters that fold to each other, such as `σ`, `ς` and `Σ`.
    private static func key(_ scalar: Unicode.Scalar) -> String { String(scalar).lowercased().uppercased().lowercased() }

    /// Returns a superset of the matches of a pattern such as `(?i)ж`; nil if the pattern is not one folded character beyond ASCII.
    static func variants(ofFolded pattern: String) -> [[UInt8]]? {
        let scalars = Array(pattern.unicodeScalars)
        guard let scalar = scalars.last, !scalar.isASCII, scalar != "\u{FFFD}" else { return nil }
        guard ["(?i)", "(?i)(?s)"].contains(where: { $0.unicodeScalars.elementsEqual(scalars.dropLast()) }) else { return nil }
        let properties = scalar.properties
        // RE2 may know a later version of Unicode.
        if properties.generalCategory == .unassigned { return nil }
        let own = [Array(String(scalar).utf8)]
        return properties.isCased || properties.changesWhenCaseMapped ? table[key(scalar)] : own
    }

    /// A phrase has too many variants to search for each, but most lines spell it in lower case, in upper case or capitalized.
    ///
    /// - Returns: those of these spellings that a pattern such as `(?i)ошибка|сбой` matches; nil for a pattern that is more than phrases.
    static func commonSpellings(of pattern: String) -> LineFactors? {
        guard let node = RegexParser.parse(pattern), let regex = try? Regex2(pattern), let phrases = phrases(of: node),
            phrases.count <= phrasesMax
        else { return nil }
        let spellings = phrases.flatMap { phrase in
            [phrase.lowercased(), phrase.uppercased(), phrase.prefix(1).uppercased() + phrase.dropFirst().lowercased()]
        }
        let matched = spellings.map { Array($0.utf8) }.filter { !$0.isEmpty && $0.withUnsafeBytes(regex.matches) }
        return matched.isEmpty ? nil : .some(matched.map { .needle(LineNeedle($0)) })
    }

    private static func phrases(of node: RegexNode) -> [String]? {
        switch node {
        case .literal(let bytes, _):
            let isText = bytes.allSatisfy { $0 >= 0x80 || $0 == UInt8(ascii: " ") || Bytes.isNameByte($0) }
            return isText ? [String(decoding: bytes, as: UTF8.self)] : nil
        case .something(let pattern): return variants(ofFolded: pattern) == nil ? nil : pattern.unicodeScalars.last.map { [String($0)] }
        case .alternation(let branches):
            let all = branches.compactMap(phrases)
            return all.count == branches.count ? all.flatMap(\.self) : nil
        case .concatenation(let parts):
            let all = parts.compactMap(phrases)
            if parts.count == 1 { return all.first }
            return all.count(where: { $0.count == 1 }) == parts.count ? [all.flatMap(\.self).joined()] : nil
        case .oneOf, .place, .repetition, .named: return nil
        }
    }
}
