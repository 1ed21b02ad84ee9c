import LineReading
import LogEngine
import LogModel

/// Replaces what is variable by its looks with a zero byte. Lines with the same mask have the same pattern.
///
///     {"ts":7,"msg":"user 12 left"}   →   ␀"msg":"user ␀ left"␀
struct LineMask {
    static let variable: UInt8 = 0
    /// Begins the mask of an exception, whose type is never a variable.
    static let exceptionMarker: UInt8 = 2
    /// What follows is one variable.
    private static let wordsMax = 64
    private static let bytesMax = 1024

    private(set) var bytes: [UInt8] = []

    private enum Class {
        static let separator: UInt8 = 1
        /// A digit, `<` (which `|>` would take for a capture), or a control character.
        static let variable: UInt8 = 2
        static let notHex: UInt8 = 4
        static let notASCII: UInt8 = 8
        /// Needs a look of its own.
        static let special: UInt8 = 16
    }

    private static let classes: [UInt8] = (0...255 as ClosedRange<UInt8>).map { byte in
        if " \t\r\"'=,;:()[]{}|".utf8.contains(byte) { return Class.separator }
        if byte == 0x0A || "\\/?".utf8.contains(byte) { return Class.special | Class.notHex }
        if "0123456789<".utf8.contains(byte) || byte < 0x20 { return Class.variable }
        return byte >= 0x80 ? Class.notASCII | Class.notHex : "abcdefABCDEF".utf8.contains(byte) ? 0 : Class.notHex
    }

    static func withSeparators<T>(_ body: (_ isSeparator: (UInt8) -> Bool) -> T) -> T {
        classes.withUnsafeBufferPointer { classes in body { classes[Int($0)] == Class.separator } }
    }

    private static let calendar = ShortWords("Mon Tue Wed Thu Fri Sat Sun Jan Feb Mar Apr May Jun Jul Aug Sep Oct Nov Dec")
    private static let units = ShortWords("b kb mb gb tb kib mib gib tib ns us ms s sec am pm", ignoresCase: true)
    static let levels = ShortWords("trace debug info notice warn warning error err fatal critical crit severe panic", ignoresCase: true)

    mutating func read(_ text: UnsafeRawBufferPointer, form: LineSample.Form) {
        bytes.removeAll(keepingCapacity: true)
        switch form {
        case .line: append(line: text)
        case .message: if !AccessMask.append(text, message: nil, to: &bytes) { append(text) }
        case .request:
            // An error may follow.
            let request = text[...].before(": ")
            AccessMask.append(headline: request.buffer, to: &bytes)
            append(text[request.endIndex...].buffer)
        case .exception:
            let type = text.prefix { $0 > 0x20 && $0 != UInt8(ascii: "<") }
            bytes.append(Self.exceptionMarker)
            bytes += type
            append(text[type.endIndex...].buffer)
        }
    }

    private mutating func append(line: UnsafeRawBufferPointer) {
        let message = LineMessage(line)
        if AccessMask.append(line, message: message?.text, to: &bytes) { return }
        guard let message else { return append(line) }
        func part(_ range: Range<Int>) -> UnsafeRawBufferPointer { UnsafeRawBufferPointer(rebasing: line[range]) }
        let isQuoted = message.member.upperBound > message.text.upperBound
        if message.member.lowerBound > 0 { bytes.append(Self.variable) }
        bytes.append(contentsOf: part(message.member.lowerBound..<message.text.lowerBound))
        append(part(message.text))
        bytes.append(contentsOf: part(message.text.upperBound..<message.member.upperBound))
        guard message.member.upperBound < line.count else { return }
        if !isQuoted && message.member.upperBound + 1 < line.count { bytes.append(line[message.member.upperBound]) }
        appendVariable()
    }

    private mutating func appendVariable() { if bytes.last != Self.variable { bytes.append(Self.variable) } }

    private mutating func append(_ line: UnsafeRawBufferPointer) {
        let end = min(line.count, Self.bytesMax)
        var (at, words, followsVariable) = (0, 0, false)
        // Until two words of text follow each other, a line that begins with a number is in its header.
        var (isInHeader, textEnd) = (end > 0 && line[0] &- 0x30 < 10, -2)
        Self.classes.withUnsafeBufferPointer { classes in
            while at < end && words < Self.wordsMax {
                let byte = line[at]
                if classes[Int(byte)] == Class.separator {
                    bytes.append(byte)
                    at += 1
                    // Spring Boot ends its header with " : ". A bracket after that is the message, and no thread.
                    if byte == UInt8(ascii: ":"), at > 1, at < end, line[at - 2] == 0x20, line[at] == 0x20 { isInHeader = false }
                    let opens = at > 1 && classes[Int(line[at - 2])] == Class.separator
                    if opens, let close = Self.endOfValue(line, at..<end, isInHeader: isInHeader) {
                        bytes.append(Self.variable)
                        (at, words) = (close, words + 1)
                    }
                    continue
                }
                if byte == 0x0A { break }
                if byte == UInt8(ascii: "\\"), at + 1 < end, line[at + 1] != UInt8(ascii: "u") {
                    // An escaped line break ends the text too; other escapes separate words.
                    if line[at + 1] == UInt8(ascii: "n") || line[at + 1] < 0x20 || line[at + 1] >= 0x80 { break }
                    if line[at + 1] == UInt8(ascii: "\"") {
                        bytes.append(byte)
                        at += 1
                        continue
                    }
                }
                let (next, found) = Self.word(line, at..<end, classes)
                let word = UnsafeRawBufferPointer(rebasing: line[at..<next])
                let isCut = next == end && end < line.count
                let isVariable = isCut || Self.isVariable(word, found, followsVariable: followsVariable)
                if isVariable && !isCut && Self.isUnspaced(word, found) {
                    appendUnspaced(word, classes)
                } else if isVariable {
                    appendVariable()
                } else {
                    bytes.append(contentsOf: word)
                }
                if !isVariable && found & Class.notASCII == 0 && word[0] >= UInt8(ascii: "a") && at == textEnd + 1 { isInHeader = false }
                (textEnd, followsVariable) = (isVariable || Self.levels.contains(word) ? -2 : next, isVariable)
                (at, words) = (next, words + 1)
            }
        }
        if at < line.count { appendVariable() }
    }

    /// Chinese and Japanese have no spaces, so one word may be a whole sentence.
    private static func isUnspaced(_ word: UnsafeRawBufferPointer, _ found: UInt8) -> Bool {
        found & Class.notASCII != 0 && word.contains { (0xE3...0xE9).contains($0) } && UTF8Text.isValid(word)
    }

    /// Only its runs of ASCII can be variable.
    private mutating func appendUnspaced(_ word: UnsafeRawBufferPointer, _ classes: UnsafeBufferPointer<UInt8>) {
        var rest = word[...]
        while let first = rest.first {
            let run = rest.prefix { ($0 < 0x80) == (first < 0x80) }
            if run.contains(where: { classes[Int($0)] & (Class.variable | Class.special) != 0 }) { appendVariable() } else { bytes += run }
            rest = rest[run.endIndex...]
        }
    }

    /// Returns the end of the word, and the classes of its bytes.
    @inline(__always)
    private static func word(_ line: UnsafeRawBufferPointer, _ range: Range<Int>, _ classes: UnsafeBufferPointer<UInt8>) -> (Int, UInt8) {
        var (at, found, slashes) = (range.lowerBound, 0 as UInt8, 0)
        while at < range.upperBound {
            let kind = classes[Int(line[at])]
            if kind == Class.separator { break }
            if kind & Class.special != 0 {
                let left = range.upperBound - at
                switch line[at] {
                case UInt8(ascii: "/"): slashes += 1
                case UInt8(ascii: "?") where slashes > 0:
                    // The query of a URL.
                    while at < range.upperBound, line[at] > 0x20, line[at] != UInt8(ascii: "\""), line[at] != UInt8(ascii: "\\") { at += 1 }
                    return (at, Class.variable)
                case UInt8(ascii: "\\") where left > 1 && at > range.lowerBound && "n\"".utf8.contains(line[at + 1]), 0x0A:
                    return (at, found)
                case UInt8(ascii: "\\") where left > 5 && line[at + 1] == UInt8(ascii: "u"):
                    // An escaped letter is a letter.
                    if line[at + 2..<at + 6].allSatisfy({ classes[Int($0)] & ~Class.variable == 0 && $0 >= 0x30 && $0 != 0x3C }) { at += 5 }
                case UInt8(ascii: "\\") where left > 1 && line[at + 1] == UInt8(ascii: "\\"): (at, slashes) = (at + 1, slashes + 1)
                default: break
                }
            }
            found |= kind
            at += 1
        }
        return (at, slashes > 1 ? found | Class.variable : found)
    }

    @inline(__always)
    private static func isVariable(_ word: UnsafeRawBufferPointer, _ found: UInt8, followsVariable: Bool) -> Bool {
        if found & Class.variable != 0 || word.count >= 8 && found & Class.notHex == 0 { return true }
        if found & Class.notASCII != 0 { return !UTF8Text.isValid(word) }
        guard word.count <= 3 else { return false }
        return word.count == 1 && word[0] == UInt8(ascii: "-") || calendar.contains(word) || followsVariable && units.contains(word)
    }

    /// After an opening bracket or quote: where the value ends, if all of it is variable. Such are a thread's name in the header, and a
    /// quoted text that begins with a version or a number, as user agents do.
    private static func endOfValue(_ line: UnsafeRawBufferPointer, _ range: Range<Int>, isInHeader: Bool) -> Int? {
        let (opener, before) = (line[range.lowerBound - 1], line[range.lowerBound - 2])
        if opener == UInt8(ascii: "["), isInHeader, before == 0x20 {
            var depth = 1
            for at in range.prefix(160) {
                depth += line[at] == UInt8(ascii: "[") ? 1 : line[at] == UInt8(ascii: "]") ? -1 : 0
                guard depth == 0 else { continue }
                let name = line[range.lowerBound..<at].prefix { $0 != 0x20 }
                return at > range.lowerBound && !levels.contains(UnsafeRawBufferPointer(rebasing: name)) ? at : nil
            }
        } else if opener == UInt8(ascii: "\""), before != opener, !range.isEmpty, line[range.lowerBound] >= UInt8(ascii: "A") {
            let first = line[range].prefix { $0 != 0x20 && $0 != opener }
            guard first.contains(where: { $0 &- 0x30 < 10 }), first.contains(UInt8(ascii: "/")) else { return nil }
            return JSONScan.stringEnd(line, range.lowerBound, range.upperBound)?.quote
        }
        return nil
    }

    /// Joins neighboring variables: a list, a time of day, or a value with a remark in parentheses is one, however long it is.
    static func joiningVariables(_ mask: some Sequence<UInt8>) -> [UInt8] {
        var out: [UInt8] = []
        func dropLast(while isDropped: (UInt8) -> Bool) -> Int { out.count - out.reversed().prefix(while: isDropped).count }
        for byte in mask {
            if byte == variable {
                let end = dropLast { $0 == 0x20 || $0 == 0x09 || $0 == UInt8(ascii: ":") || $0 == UInt8(ascii: ",") }
                if end > 0 && out[end - 1] == variable {
                    out.removeLast(out.count - end)
                    continue
                }
                // Padding belongs to the variable.
                out.removeLast(max(0, out.count - dropLast { $0 == 0x20 } - 1))
            } else if byte == 0x20, out.suffix(2) == [variable, 0x20] {
                continue
            } else if byte == UInt8(ascii: ")") {
                var end = out.count - (out.last == variable ? 1 : 0)
                if end > 1 && out[end - 1] == UInt8(ascii: "(") {
                    end -= out[end - 2] == 0x20 ? 2 : 1
                    if end > 0 && out[end - 1] == variable {
                        out.removeLast(out.count - end)
                        continue
                    }
                }
            }
            out.append(byte)
        }
        return out
    }
}

/// A few words of at most eight bytes.
struct ShortWords {
    private let packed: [UInt64]
    private let caseBit: UInt8

    init(_ words: String, ignoresCase: Bool = false) {
        let caseBit: UInt8 = ignoresCase ? 0x20 : 0
        (self.caseBit, packed) = (caseBit, words.utf8.split(separator: 0x20).map { $0.reduce(0) { $0 << 8 | UInt64($1 | caseBit) } })
    }

    func contains(_ word: UnsafeRawBufferPointer) -> Bool {
        word.count <= 8 && packed.contains(word.reduce(0) { $0 << 8 | UInt64($1 | caseBit) })
    }
}
