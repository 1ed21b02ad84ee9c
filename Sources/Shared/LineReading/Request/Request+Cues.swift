import LogModel

/// Necessary conditions of a request, which cost far less than reading one.
extension Request {
    /// The keys of a line with ``Format/fields`` hold all words of one of these lists.
    public static let keyWords: [[[UInt8]]] = [
        ["tatus"], ["code", "ethod"], ["code", "request"], ["code", "response"],
    ]
    .map { (words: [String]) in words.map { Array($0.utf8) } }

    /// False if the line cannot have ``Format/fields``.
    public static func mayHaveKeys(_ line: UnsafeRawBufferPointer) -> Bool {
        hasKey(endingIn: "tatus", line) || hasKey(endingIn: "ode", line)
    }

    private static func hasKey(endingIn suffix: StaticString, _ line: UnsafeRawBufferPointer)
        -> Bool
    {
        var rest = line[...]
        while let (_, after) = rest.cut(at: suffix) {
            // In a wrapped line, an escaped quote or a color may follow.
            if after.first.map({ $0.isOne(of: "=\"\\\u{1B}") || $0 >= 0x80 }) == true {
                return true
            }
            rest = after
        }
        return false
    }

    /// False if ``init(text:)`` finds no request in any part of the text, with or without colors.
    public static func mayOccur(in text: UnsafeRawBufferPointer) -> Bool {
        text[...].contains(UInt8(ascii: "\"")) || mayOccurUnquoted(in: text)
    }

    /// The same for the formats without a quoted request line.
    public static func mayOccurUnquoted(in text: UnsafeRawBufferPointer) -> Bool {
        mayHaveMethod(text) || text.end(of: "pid:") != nil || mayHaveResponseWord(text)
    }

    /// The same for the start of a line without colors. A method is a word there, which is found
    /// faster in text with many capitals.
    static func mayBeginUnquoted(_ text: UnsafeRawBufferPointer) -> Bool {
        if text.count < 3 { return false }
        if beginsFormat(text, at: 0) { return true }
        var at = 0
        while at &+ ByteLanes.count &+ 3 <= text.count {
            var starts = ByteLanes(text, at: at).spaces & ByteLanes(text, at: at &+ 1).capitals
            while starts != 0 {
                if beginsFormat(text, at: at &+ 1 &+ ByteLanes.first(starts)) { return true }
                starts &= starts &- 1
            }
            at &+= ByteLanes.count
        }
        return (at..<text.count - 3).contains { text[$0] <= 0x20 && beginsFormat(text, at: $0 + 1) }
    }

    @inline(__always)
    private static func beginsFormat(_ text: UnsafeRawBufferPointer, at start: Int) -> Bool {
        beginsMethod(text, at: start) || text.has("[GIN", at: start) || text.has("[pid", at: start)
            || responseWordEnd(text, at: start) != nil
    }

    /// Whether the text has the first three letters of a method, or `GIN`.
    private static func mayHaveMethod(_ text: UnsafeRawBufferPointer) -> Bool {
        var at = 0
        while at &+ ByteLanes.count &+ 2 <= text.count {
            var starts = ByteLanes(text, at: at).capitals
            starts &= ByteLanes(text, at: at &+ 1).capitals & ByteLanes(text, at: at &+ 2).capitals
            while starts != 0 {
                if beginsMethod(text, at: at &+ ByteLanes.first(starts)) { return true }
                starts &= starts &- 1
            }
            at &+= ByteLanes.count
        }
        while at &+ 3 <= text.count {
            if text[at].isUppercase && beginsMethod(text, at: at) { return true }
            at &+= 1
        }
        return false
    }

    @inline(__always)
    private static func beginsMethod(_ text: UnsafeRawBufferPointer, at start: Int) -> Bool {
        let first = Unicode.Scalar(text[start])
        switch (first, Unicode.Scalar(text[start &+ 1]), Unicode.Scalar(text[start &+ 2])) {
        case ("G", "E", "T"), ("H", "E", "A"), ("P", "O", "S"), ("P", "U", "T"), ("P", "A", "T"),
            ("D", "E", "L"), ("O", "P", "T"), ("C", "O", "N"), ("T", "R", "A"), ("G", "I", "N"):
            return true
        default: return false
        }
    }
}
