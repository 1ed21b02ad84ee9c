import LogModel

/// Cuts a line that is nested in a JSON string, as container runtimes and `pack` write it, so that its values get columns too.
///
///     {"log":"{\"status\":200}\n"}   →  {"log":"{\"status\":\0}\n"}
///     {"log":"status=200\n"}         →  {"log":"status=\0\n"}
///
/// Queries rely on two properties of a string that was cut. All of its escapes are valid, and none spells a quote or a backslash in
/// hexadecimal. A slot between escaped quotes is the whole content of a string of the nested line.
extension LineParser {
    /// More slots come from lists, whose templates rarely repeat.
    private static let nestedSlotsMax = 128
    private static let quote = UInt8(ascii: "\"")
    private static let backslash = UInt8(ascii: "\\")

    /// Returns false, and emits nothing, if the string is better one slot.
    ///
    /// - Parameter text: the content of a string value.
    @inline(__always)
    mutating func nested(_ line: UnsafePointer<UInt8>, _ text: Range<Int>, _ marks: ByteMarks.Line) -> Bool {
        guard text.count > 4 else { return false }
        let start = text.lowerBound
        let isJSON = line[start] == UInt8(ascii: "{") && line[start + 1] == Self.backslash
        guard isJSON || Self.isBefore(start, #""log":""#, in: line) || Self.isBefore(start, #""_entry":""#, in: line) else { return false }
        let before = position
        let isCut = isJSON ? nestedJSON(line, text, marks) : nestedText(line, text, marks)
        if isCut && slotCount - before.slotCount <= Self.nestedSlotsMax { return true }
        position = before
        return false
    }

    @inline(__always)
    private static func isBefore(_ start: Int, _ key: StaticString, in line: UnsafePointer<UInt8>) -> Bool {
        let count = key.utf8CodeUnitCount
        // The last letter tells most keys apart.
        guard start >= count, line[start - 4] == key.utf8Start[count - 4] else { return false }
        return UnsafeBufferPointer(start: line + start - count, count: count).elementsEqual(
            UnsafeBufferPointer(start: key.utf8Start, count: count))
    }

    @inline(never)
    private mutating func nestedJSON(_ line: UnsafePointer<UInt8>, _ text: Range<Int>, _ marks: ByteMarks.Line) -> Bool {
        var (at, end) = (text.lowerBound, text.upperBound)
        while at < end {
            switch line[at] {
            case Self.backslash where line[at + 1] == Self.quote:
                guard let close = Self.nestedStringEnd(line, at + 2..<end, marks) else { return false }
                var next = close + 2
                while next < end && line[next] == UInt8(ascii: " ") { next += 1 }
                let isKey = line[next] == UInt8(ascii: ":")
                guard isKey || emit(line, at + 2, close) else { return false }
                at = next
            case Self.backslash:
                guard let length = Self.escapeLength(line, at..<end) else { return false }
                at += length
            case UInt8(ascii: "0")...UInt8(ascii: "9"), UInt8(ascii: "-"), UInt8(ascii: "a")...UInt8(ascii: "z"):
                let from = at
                while at < end && !Self.endsScalar(line[at]) && line[at] != Self.backslash { at += 1 }
                guard emit(line, from, at) else { return false }
            default: at += 1
            }
        }
        return true
    }

    /// As for a line of its own: quoted strings, values of `key=value` and words with a digit are slots.
    @inline(never)
    private mutating func nestedText(_ line: UnsafePointer<UInt8>, _ text: Range<Int>, _ marks: ByteMarks.Line) -> Bool {
        var (at, end) = (text.lowerBound, text.upperBound)
        while at < end {
            let escape = marks.next(.inString, from: at)
            guard unescapedText(line, at..<escape, isBeforeQuote: escape < end && line[escape + 1] == Self.quote, marks) else {
                return false
            }
            if escape == end { break }
            if line[escape + 1] == Self.quote {
                guard let close = Self.nestedStringEnd(line, escape + 2..<end, marks), emit(line, escape + 2, close) else { return false }
                at = close + 2
            } else {
                guard let length = Self.escapeLength(line, escape..<end) else { return false }
                at = escape + length
            }
        }
        return true
    }

    private mutating func unescapedText(_ line: UnsafePointer<UInt8>, _ text: Range<Int>, isBeforeQuote: Bool, _ marks: ByteMarks.Line)
        -> Bool
    {
        var (at, end) = (text.lowerBound, text.upperBound)
        while case let found = marks.next(.slot, from: at), found < end {
            if line[found] <= 0x20 { return false }
            var from = marks.behindLast(.wordEnd, from: at, to: found)
            at = min(end, marks.next(.wordEnd, from: found))
            if at < end && line[at] == UInt8(ascii: "=") && !Bytes.isDigit(line[from]) {
                at += 1
                if from == found || at == end && isBeforeQuote { continue }
                from = at
                at = min(end, marks.next(.space, from: at))
            }
            guard emit(line, from, numberEnd(line, from, Self.valueEnd(line, from, at))) else { return false }
        }
        return true
    }

    /// Returns where the escaped quote is that ends a string of the nested line; nil if there is none, or an escape is not allowed.
    private static func nestedStringEnd(_ line: UnsafePointer<UInt8>, _ text: Range<Int>, _ marks: ByteMarks.Line) -> Int? {
        // Whether the nested line has an unpaired backslash before `at`.
        var (at, isEscaped) = (text.lowerBound, false)
        while case let found = marks.next(.inString, from: at), found < text.upperBound {
            if found > at { isEscaped = false }
            if line[found + 1] == quote && !isEscaped { return found }
            guard let length = escapeLength(line, found..<text.upperBound) else { return nil }
            isEscaped = line[found + 1] == backslash && !isEscaped
            at = found + length
        }
        return nil
    }

    /// Of the escape with which the text begins; nil if it is not allowed.
    private static func escapeLength(_ line: UnsafePointer<UInt8>, _ text: Range<Int>) -> Int? {
        switch Unicode.Scalar(line[text.lowerBound + 1]) {
        case "\"", "\\", "/", "b", "f", "n", "r", "t": return 2
        case "u":
            let bytes = UnsafeRawBufferPointer(start: line, count: text.upperBound)
            guard let unit = Hex.codeUnit(bytes, at: text.lowerBound + 2, end: text.upperBound) else { return nil }
            let isSurrogate = (0xD800...0xDFFF).contains(unit)
            return unit == 0 || unit == quote || unit == backslash || isSurrogate ? nil : 6
        default: return nil
        }
    }
}
