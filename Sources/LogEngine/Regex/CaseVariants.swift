/// The spellings of a character that a case-insensitive regular expression may match.
enum CaseVariants {
    /// No other character has a case. The first query that needs the table pays for each of these.
    private static let casedRanges: [Range<UInt32>] = [0..<0x2E00, 0xA600..<0xAC00, 0xFB00..<0x11900, 0x16E00..<0x16F00, 0x1D400..<0x1EA00]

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
}
