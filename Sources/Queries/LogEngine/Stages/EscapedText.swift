import LineReading
import LineStages
import LogModel
import LogQL
import LogScan

/// What a stored text must hold for ``ReadableText`` to change whether a pattern of `search` is found in it.
struct EscapedText {
    /// Above so many, the escapes that a line must have are shortened to their common prefixes.
    private static let markersMax = 8
    private static let backslash = UInt8(ascii: "\\")

    let stored: LineCondition
    /// See ``LineConditions/sufficientFactors(_:)``; nil if `stored` is exact.
    let sufficient: LineFactors?
    let readable: ReadableText
    /// One of them is in a text that holds the factors only as it is read.
    private let hiding: [LineFactors]
    /// One of them is in a text whose match may start within an escape, as `nerror` does in `\nerror`.
    let misleading: [LineFactors]
    /// The bytes that a letter beyond ASCII may stand for.
    private let respelled: [UInt8]

    /// The long pattern of the stage `errors` is analyzed only once.
    private static let errors = EscapedText(analyzing: errorFilter)
    static let errorFilter = LineFilter(operation: .matches, alternatives: [.text(Array(ErrorWords.any.utf8))])

    init(_ filter: LineFilter) { self = filter == Self.errorFilter ? Self.errors : EscapedText(analyzing: filter) }

    private init(analyzing filter: LineFilter) {
        stored = LineConditions.condition(filter)
        sufficient = stored.isExact ? nil : LineConditions.sufficientFactors(filter)
        let needles = stored.factors.needles
        let letters = ReadableText.letters.filter { letter in needles.contains { $0.isFolded && $0.bytes.contains(letter.ascii) } }
        let showsEscapes = needles.contains { $0.bytes.contains(Self.backslash) }
        readable = ReadableText(letters: letters, showsEscapes: showsEscapes)
        respelled = letters.flatMap(\.ascii)
        misleading = showsEscapes ? [] : (needles + (sufficient?.needles ?? [])).compactMap(Self.escape(around:))

        var hidden = needles.flatMap { String(decoding: $0.bytes, as: UTF8.self).unicodeScalars }.filter(ReadableText.isEscapable)
        // Colors and these letters also hide a match without being escaped.
        let unescaped = letters.map(\.scalar) + (hidden.isEmpty ? [] : ["\u{1B}"])
        hidden += unescaped
        var markers = Set(hidden.flatMap(Self.spellings))
        if markers.count > Self.markersMax { markers = Set(markers.map { String($0.prefix(4)) }) }
        hiding =
            markers.sorted().map { .needle(LineNeedle(folding: Array($0.utf8))) } + unescaped.map { .needle(LineNeedle(Array($0.utf8))) }
    }

    /// What a text holds if only its reading holds the factors; nil if there is no such text.
    var hidden: LineFactors? { hiding.isEmpty ? nil : .every([.some(hiding), verbatim(stored.factors)]) }

    /// A text without any of them matches if and only if it does as it is stored.
    var markers: [LineFactors] {
        stored.isExact ? hiding + misleading : hiding + [Self.backslash, 0x1B].map { .needle(LineNeedle([$0])) }
    }

    /// The escapes of a character; of a surrogate pair, the first half.
    private static func spellings(_ scalar: Unicode.Scalar) -> [String] {
        let short = JSONUnescape.simple.indices.filter { scalar.value != 0 && UInt32(JSONUnescape.simple[$0]) == scalar.value }
        let digits = String(scalar.utf16[0], radix: 16)
        let long = "\\u" + String(repeating: "0", count: 4 - digits.count) + digits
        return short.map { "\\" + String(Unicode.Scalar(UInt8($0))) } + [long]
    }

    private static func escape(around needle: LineNeedle) -> LineFactors? {
        let start = Array(needle.bytes.prefix(3).prefix { $0 < 0x80 })
        guard let first = start.first else { return nil }
        let short: [[UInt8]] = "bfnrt".utf8.contains(first) ? [start] : []
        let long: [[UInt8]] = "0123456789abcdefABCDEFu".utf8.contains(first) ? [[UInt8(ascii: "u")]] : []
        return (short + long).isEmpty ? nil : .some((short + long).map { .needle(LineNeedle(folding: [backslash] + $0)) })
    }

    /// The factors with only those parts of their needles that every text spells out.
    private func verbatim(_ factors: LineFactors) -> LineFactors {
        switch factors {
        case .anything: return .anything
        case .all(let parts): return .every(parts.map(verbatim))
        case .any(let parts): return .some(parts.map(verbatim))
        case .needle(let needle):
            let runs = needle.bytes.split { !ReadableText.isWordByte($0) || respelled.contains($0 | 0x20) }
            return .every(runs.map { .needle(needle.isFolded ? LineNeedle(folding: Array($0)) : LineNeedle(Array($0))) })
        }
    }
}
