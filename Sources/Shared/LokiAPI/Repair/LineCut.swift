import LineReading
import LogModel

/// Shortens an overlong line, and keeps what queries need most: its fields and its exception.
public enum LineCut {
    static let gap = Array("…[truncated]".utf8)

    /// Shorter text has no room for an end and a gap.
    private static let partBytesMin = 256
    /// A cut moves this far to avoid dividing a word, which a later mask would not recognize.
    private static let wordBytesMax = 64
    private static let space = UInt8(ascii: " ")
    private static let quote = UInt8(ascii: "\"")
    private static let backslash = UInt8(ascii: "\\")

    public static func cut(_ line: [UInt8], to bytesMax: Int) -> [UInt8] {
        if bytesMax < partBytesMin { return Array(line.characters(within: bytesMax)) }
        let isOneRecord = line.first == UInt8(ascii: "{") || !line.contains(0x0A)
        if isOneRecord, let shorter = withShorterStrings(line, bytesMax) { return shorter }
        if line.first == UInt8(ascii: "{"),
            let shorter = withShorterStrings(withLongArraysAsStrings(line), bytesMax)
        {
            return shorter
        }
        if let trace = TruncatedEntry.keepingException(of: line, bytesMax: bytesMax),
            trace.count <= bytesMax
        {
            return trace
        }
        return ends(of: line[...], bytesMax)
    }

    /// Cuts the longest values, so that JSON and logfmt stay valid; nil if that is not enough.
    private static func withShorterStrings(_ line: [UInt8], _ bytesMax: Int) -> [UInt8]? {
        let strings = longStrings(in: line)
        let lengths = strings.map(\.count).sorted(by: >)
        var rest = line.count
        for (index, length) in lengths.enumerated() {
            rest -= length
            let share = (bytesMax - rest) / (index + 1)
            let next = index + 1 < lengths.count ? lengths[index + 1] : partBytesMin
            guard share >= next else { continue }
            var out: [UInt8] = []
            var copied = 0
            for string in strings where string.count > share {
                out += line[copied..<string.lowerBound]
                out += ends(of: line[string], share)
                copied = string.upperBound
            }
            return out + line[copied...]
        }
        return nil
    }

    /// Quotes the long arrays of a JSON object, so that they can be cut like strings.
    private static func withLongArraysAsStrings(_ line: [UInt8]) -> [UInt8] {
        var out: [UInt8] = []
        var (copied, start, depth, at) = (0, 0, 0, 0)
        var isInString = false
        while at < line.count {
            let byte = line[at]
            at += byte == backslash ? 2 : 1
            if byte == quote { isInString.toggle() }
            guard !isInString, byte.isOne(of: "[]") else { continue }
            if byte == UInt8(ascii: "[") {
                if depth == 0 { start = at - 1 }
                depth += 1
                continue
            }
            guard depth > 0 else { continue }
            depth -= 1
            guard depth == 0, at - start > partBytesMin else { continue }
            out += line[copied..<start]
            out += JSONValue.text(String(decoding: line[start..<at], as: UTF8.self)).text.utf8
            copied = at
        }
        return out + line[copied...]
    }

    /// Returns the long texts within quotes, and outside JSON also the long words.
    private static func longStrings(in line: [UInt8]) -> [Range<Int>] {
        let hasWords = line.first != UInt8(ascii: "{")
        var strings: [Range<Int>] = []
        var (start, at) = (0, 0)
        var isQuoted = false
        while at <= line.count {
            let isQuote = at < line.count && line[at] == quote
            if isQuote || !isQuoted && (at == line.count || line[at] == space) {
                if at - start > partBytesMin && (isQuoted || hasWords) {
                    strings.append(start..<at)
                }
                start = at + 1
                if isQuote { isQuoted.toggle() }
            }
            at += at + 1 < line.count && line[at] == backslash ? 2 : 1
        }
        return strings
    }

    /// Keeps the beginning, and the end in a quarter of the space.
    private static func ends(of text: ArraySlice<UInt8>, _ bytesMax: Int) -> [UInt8] {
        let tailBytes = bytesMax / 4
        let headLimit = text.startIndex + bytesMax - tailBytes - gap.count
        let tailLimit = text.endIndex - tailBytes
        // From the beginning, because only that tells which backslashes begin an escape.
        var headEnd = text.startIndex
        var at = text.startIndex
        while at < tailLimit {
            if at <= headLimit { headEnd = at }
            at = endOfCharacter(at, in: text)
        }
        headEnd =
            text[..<headEnd].suffix(wordBytesMax).lastIndex(of: space).map { $0 + 1 } ?? headEnd
        let tailStart = text[at...].prefix(wordBytesMax).firstIndex(of: space) ?? at
        return Array(text[..<headEnd]) + gap + text[tailStart...]
    }

    /// An escape counts as one character, and so does an escaped surrogate pair.
    private static func endOfCharacter(_ start: Int, in text: ArraySlice<UInt8>) -> Int {
        var end = start + 1
        if text[start] == backslash && end < text.endIndex {
            let digits = text[(end + 1)...].prefix(2).map { $0 | 0x20 }
            let isHighSurrogate =
                digits.count == 2 && digits[0] == UInt8(ascii: "d")
                && "89ab".utf8.contains(digits[1])
            let length = text[end] == UInt8(ascii: "u") ? (isHighSurrogate ? 12 : 6) : 2
            end = min(start + length, text.endIndex)
        }
        while end < text.endIndex && UTF8.isContinuation(text[end]) && end - start < 16 { end += 1 }
        return end
    }
}

extension [UInt8] {
    /// The longest beginning of at most this size that divides no UTF-8 character.
    func characters(within bytesMax: Int) -> ArraySlice<UInt8> {
        guard count > bytesMax else { return self[...] }
        var end = bytesMax
        while end > Swift.max(0, bytesMax - 3) && UTF8.isContinuation(self[end]) { end -= 1 }
        return self[..<end]
    }
}
