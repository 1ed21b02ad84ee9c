import Glibc
import LogModel

/// Cuts a text line into its *shape*: a template whose slots cannot hold structure, so that one
/// line shows where the fields of all are (docs/format/segment.md, "Shapes").
///
///     GET /api/cart/17 200 31ms      →  "GET /\0 \0 \0ms"    api/cart/17, 200, 31
///     level=info msg="cache hit"     →  "level=\0 msg=\"\0\""    info, cache hit
///     WARN Order{id=7, tag='a'}      →  "WARN Order{id=\0, tag='\0'}"    7, a
///
/// Leaving a value in the text is always safe, so every doubtful case does that.
extension LineParser {
    private static let quote = UInt8(ascii: "\"")
    private static let apostrophe = UInt8(ascii: "'")
    private static let backslash = UInt8(ascii: "\\")
    private static let equalsSign = UInt8(ascii: "=")
    private static let escape: UInt8 = 0x1B

    /// What is known of the line before the current position.
    struct ShapeState {
        let hasColors: Bool
        /// No slot begins before it.
        var textEnd = 0
        /// False once a reader may pair the quotes in another way.
        var pairsQuotes = true
        /// Each further attempt could read all of the line again.
        var mayHaveObject: Bool
        /// The first opening brace, once a quote has made it matter.
        var brace: Int?
        /// The end of the string that began last.
        var stringEnd = -1
    }

    /// Returns false if the line has a zero byte.
    mutating func shape(_ line: UnsafePointer<UInt8>, _ marks: ByteMarks.Line) -> Bool {
        let hasColors = memchr(line, Int32(Self.escape), marks.count) != nil
        var state = ShapeState(hasColors: hasColors, mayHaveObject: !hasColors)
        Self.skipFrame(line, 0..<marks.count, &state)
        var at = 0
        while true {
            let found = marks.next(.slot, from: at)
            if found == marks.count { return true }
            let byte = line[found]
            if Bytes.isDigit(byte) {
                let start = marks.behindLast(.tokenEnd, from: at, to: found)
                at = marks.next(.tokenEnd, from: found)
                if start >= state.textEnd { word(line, start..<at, marks, state) }
            } else if byte == Self.equalsSign {
                at = pair(line, sign: found, marks, &state)
            } else if byte == Self.quote {
                at = string(line, opening: found, notBefore: at, marks, &state)
            } else if byte == Self.escape {
                at = Self.skipSequence(line, found, marks, &state)
            } else if byte == 0 {
                return false
            } else {
                at = found &+ 1
                Self.skipFrame(line, at..<marks.count, &state)
            }
        }
    }

    /// Emits a token that has a digit.
    @inline(__always)
    private mutating func word(
        _ line: UnsafePointer<UInt8>, _ token: Range<Int>, _ marks: ByteMarks.Line,
        _ state: ShapeState
    ) {
        var start = token.lowerBound
        if start > 0 && line[start &- 1] == Self.backslash {
            // The rest of an escape decides whether it is valid.
            if Bytes.isDigit(line[start]) || line[start] == UInt8(ascii: "u") { return }
            start &+= 1
        }
        while line[start] == UInt8(ascii: ":") { start &+= 1 }
        // A path and a protocol show that a line is a request.
        if line[start] == UInt8(ascii: "/") { start &+= 1 }
        if line[start] == UInt8(ascii: "H") && Self.has("HTTP/", line, start..<token.upperBound) {
            return
        }
        emitTrimmed(line, start..<token.upperBound, marks, state)
    }

    /// Leaves those ends of a token in the text that a reader looks at.
    @inline(__always)
    private mutating func emitTrimmed(
        _ line: UnsafePointer<UInt8>, _ token: Range<Int>, _ marks: ByteMarks.Line,
        _ state: ShapeState
    ) {
        var start = token.lowerBound
        var end = token.upperBound
        let followsColor = state.hasColors && Self.colorStart(line, endingAt: start) != nil
        if followsColor || start > 0 && line[start &- 1] == Self.apostrophe {
            while start < end && !Bytes.isNameByte(line[start]) { start &+= 1 }
            if Self.has("HTTP/", line, start..<end) { return }
        }
        if state.hasColors && end < marks.count && line[end] == Self.escape {
            while end > start && !Bytes.isNameByte(line[end &- 1]) { end &-= 1 }
        }
        while end > start && Self.endsSentence(line[end &- 1]) { end &-= 1 }
        if start < end { _ = emit(line, start, numberEnd(line, start, end)) }
    }

    static func endsSentence(_ byte: UInt8) -> Bool {
        byte == UInt8(ascii: ".") || byte == UInt8(ascii: ":")
    }

    /// Keeps the key before an equals sign in the text, and emits the token after it.
    ///
    /// - Returns: where cutting continues.
    @inline(__always)
    private mutating func pair(
        _ line: UnsafePointer<UInt8>, sign: Int, _ marks: ByteMarks.Line, _ state: inout ShapeState
    ) -> Int {
        var start = sign &+ 1
        while start < marks.count && line[start] == Self.equalsSign { start &+= 1 }
        // Base64 ends like a key without a value.
        if start == marks.count || line[start] <= 0x20 && line[start] != Self.escape {
            return start
        }
        if slotCount > 0 { restoreKey(line, sign: sign, marks, state) }
        if line[start] == Self.apostrophe {
            start &+= 1
            if !Self.closesAtOnce(line, start..<marks.count) { state.pairsQuotes = false }
        }
        if start < state.textEnd { return start }
        var end = marks.next(.tokenEnd, from: start)
        while end < marks.count && !state.hasColors && Self.isLetterByte(line, end..<marks.count) {
            end = marks.next(.tokenEnd, from: end &+ 1)
        }
        emitTrimmed(line, start..<end, marks, state)
        return end
    }

    /// Whether the text begins beyond ASCII, but not with Chinese or Japanese punctuation.
    @inline(__always)
    private static func isLetterByte(_ line: UnsafePointer<UInt8>, _ text: Range<Int>) -> Bool {
        let first = line[text.lowerBound]
        if first < 0x80 { return false }
        guard first == 0xE3 || first == 0xEF else { return true }
        return text.count > 1 && line[text.lowerBound + 1] != (first == 0xE3 ? 0x80 : 0xBC)
    }

    /// Whether a value in single quotes ends before any double quote or escape.
    private static func closesAtOnce(_ line: UnsafePointer<UInt8>, _ text: Range<Int>) -> Bool {
        let first = text.first { line[$0] == apostrophe || line[$0] == quote }
        guard let first else { return true }
        if line[first] == quote || line[first - 1] == backslash { return false }
        if colorStart(line, endingAt: first) != nil { return false }
        guard first + 1 < text.upperBound else { return true }
        return !Bytes.isNameByte(line[first + 1]) && line[first + 1] != escape
    }

    /// Takes back the slots that may be a part of the key before the sign.
    @inline(__always)
    private mutating func restoreKey(
        _ line: UnsafePointer<UInt8>, sign: Int, _ marks: ByteMarks.Line, _ state: ShapeState
    ) {
        let last = line[sign &- 1]
        let isPlain = !state.hasColors && last != UInt8(ascii: "]") && last != UInt8(ascii: ")")
        let slotEnd = position.textStart
        if isPlain && marks.behindLast(.wordEnd, from: slotEnd, to: sign) > slotEnd { return }
        removeSlots(after: Self.keyStart(line, sign: sign))
    }

    /// Returns a position that no key before the sign begins before.
    @inline(never)
    private static func keyStart(_ line: UnsafePointer<UInt8>, sign: Int) -> Int {
        var start = sign
        // The start of a key, unless it has brackets or colors.
        var plainStart: Int?
        var hasBracket = false
        var hasColor = false
        while start > 0 {
            let byte = line[start - 1]
            if byte == equalsSign || byte <= 0x20 && byte != escape { break }
            if byte == quote {
                if hasBracket { return 0 }
                break
            }
            if byte == escape { hasColor = true }
            if byte == UInt8(ascii: "]") || byte == UInt8(ascii: ")") { hasBracket = true }
            if plainStart == nil && endsKey(byte) { plainStart = start }
            start -= 1
        }
        let endsInBracket = plainStart == sign && hasBracket
        return hasColor || endsInBracket ? start : plainStart ?? start
    }

    private static func endsKey(_ byte: UInt8) -> Bool {
        switch Unicode.Scalar(byte) {
        case "'", "`", ",", ";", "(", ")", "[", "]", "{", "}", "<", ">", "|", "?", "&": true
        default: false
        }
    }

    /// Emits the content of a string, or the values of an object.
    ///
    /// - Returns: where cutting continues.
    private mutating func string(
        _ line: UnsafePointer<UInt8>, opening: Int, notBefore floor: Int, _ marks: ByteMarks.Line,
        _ state: inout ShapeState
    ) -> Int {
        let mayEmit = state.pairsQuotes && opening >= state.textEnd
        if mayEmit && state.mayHaveObject && opening > floor
            && line[opening &- 1] == UInt8(ascii: "{")
        {
            if let end = object(line, marks, from: opening &- 1) { return end }
            state.mayHaveObject = false
        }
        if opening >= state.stringEnd { state.stringEnd = stringEnd(line, opening &+ 1, marks) }
        let content = opening &+ 1..<state.stringEnd
        if content.upperBound == marks.count { return content.lowerBound }
        if state.hasColors && Self.hasSequence(line, content) { state.pairsQuotes = false }
        let isKey = Self.mayBeKey(line, content, marks, &state)
        guard state.pairsQuotes else {
            if isKey { state.textEnd = max(state.textEnd, content.upperBound) }
            return content.lowerBound
        }
        if mayEmit && !isKey { _ = emit(line, content.lowerBound, content.upperBound) }
        return content.upperBound &+ 1
    }

    private static func mayBeKey(
        _ line: UnsafePointer<UInt8>, _ content: Range<Int>, _ marks: ByteMarks.Line,
        _ state: inout ShapeState
    ) -> Bool {
        var next = content.upperBound &+ 1
        while next < marks.count && line[next] <= 0x20 && line[next] != escape { next &+= 1 }
        guard next < marks.count, line[next] == UInt8(ascii: ":") || line[next] == escape else {
            return false
        }
        let brace =
            state.brace
            ?? memchr(line, Int32(UInt8(ascii: "{")), marks.count).map {
                UnsafeRawPointer($0) - UnsafeRawPointer(line)
            } ?? marks.count
        state.brace = brace
        return brace < content.lowerBound
    }

    private static func hasSequence(_ line: UnsafePointer<UInt8>, _ text: Range<Int>) -> Bool {
        text.contains { line[$0] == escape || line[$0] == 0x9B && line[$0 - 1] == 0xC2 }
    }

    /// Keeps a terminal's control sequence in the text, and returns where cutting continues.
    private static func skipSequence(
        _ line: UnsafePointer<UInt8>, _ start: Int, _ marks: ByteMarks.Line,
        _ state: inout ShapeState
    ) -> Int {
        var end = start &+ 2
        while end < marks.count && isInColor(line[end]) { end &+= 1 }
        guard end < marks.count, line[start &+ 1] == UInt8(ascii: "["),
            line[end] == UInt8(ascii: "m"), end == start &+ 2 || isColor(line, start &+ 2..<end)
        else {
            // A reader may take any of its word for a part of it, and see a quote after `=`.
            state.textEnd = max(state.textEnd, marks.next(.space, from: start &+ 1))
            state.pairsQuotes = false
            return start &+ 1
        }
        end &+= 1
        if end < marks.count && line[end] == apostrophe { state.pairsQuotes = false }
        return end
    }

    private static func isInColor(_ byte: UInt8) -> Bool {
        Bytes.isDigit(byte) || byte == UInt8(ascii: ";")
    }

    /// Whether the parameters begin with a number, and none has more than four digits.
    private static func isColor(_ line: UnsafePointer<UInt8>, _ parameters: Range<Int>) -> Bool {
        var digits = 0
        return Bytes.isDigit(line[parameters.lowerBound])
            && parameters.allSatisfy { place in
                digits = Bytes.isDigit(line[place]) ? digits + 1 : 0
                return digits <= 4
            }
    }

    private static func colorStart(_ line: UnsafePointer<UInt8>, endingAt end: Int) -> Int? {
        guard end >= 3, line[end - 1] == UInt8(ascii: "m") else { return nil }
        var start = end - 1
        while start > 2 && isInColor(line[start - 1]) { start -= 1 }
        return line[start - 1] == UInt8(ascii: "[") && line[start - 2] == escape ? start - 2 : nil
    }

    /// Keeps a line of a stack trace in the text: its numbers are as constant as its names.
    @inline(__always)
    private static func skipFrame(
        _ line: UnsafePointer<UInt8>, _ rest: Range<Int>, _ state: inout ShapeState
    ) {
        guard rest.count > 4 else { return }
        let first = line[rest.lowerBound]
        guard first == 0x20 || first == 0x09 || first == UInt8(ascii: "#") else { return }
        let start = rest.first { line[$0] != 0x20 && line[$0] != 0x09 } ?? rest.upperBound
        let text = start..<rest.upperBound
        let isFrame =
            first == UInt8(ascii: "#")
            ? Bytes.isDigit(line[start + 1])
            : has("at ", line, text) || has("File \"", line, text) || has("from ", line, text)
                || has("... ", line, text) || first == 0x09 && has("/", line, text)
        guard isFrame else { return }
        let end = memchr(line + start, 0x0A, text.count).map {
            UnsafeRawPointer($0) - UnsafeRawPointer(line)
        }
        state.textEnd = max(state.textEnd, end ?? rest.upperBound)
    }

    @inline(__always)
    private static func has(
        _ prefix: StaticString, _ line: UnsafePointer<UInt8>, _ text: Range<Int>
    ) -> Bool {
        let count = prefix.utf8CodeUnitCount
        return text.count >= count && memcmp(line + text.lowerBound, prefix.utf8Start, count) == 0
    }
}
