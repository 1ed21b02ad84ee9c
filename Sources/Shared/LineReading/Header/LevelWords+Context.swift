import LogModel

/// Decides from a word's surroundings whether it is the line's level.
extension LevelWords {
    /// Bytes that separate the columns of a header.
    private static let separators: StaticString = " \t-|[]"
    private static let gapBytesMax = 12
    /// The values of a field such as `err` that say that there is none.
    private static let emptyValues = ["null", "nil", "<nil>", "none", "false", "undefined", "0", #""""#, #"\"\""#, "{}", "[]"].map {
        Array($0.utf8)
    }

    /// The level that the word at `range` gives the line.
    ///
    /// - Parameter isHeader: whether the level names of all libraries count.
    static func word(_ line: UnsafeRawBufferPointer, _ range: Range<Int>, isHeader: Bool, _ address: inout AddressLook) -> Word? {
        let text = UnsafeRawBufferPointer(rebasing: line[range])
        // "information" is a level in a field of that name, not in a sentence.
        guard range.count <= 8, let level = LogLevel.named(text) else {
            guard isHeader, range.count > 2, isCapitalized(line, range) || isPrefix(line, range) || isBracketed(line, range) else {
                return nil
            }
            guard let name = LogLevel.libraryName(text), isLevel(name, line, range, &address) else { return nil }
            return Word(level: name.level, isStated: true)
        }
        if followsChannel(line, range) { return Word(level: level, isStated: true) }
        guard standsAlone(line, range.lowerBound, range.upperBound, &address), !hasEmptyValue(line, after: range.upperBound) else {
            return nil
        }
        // A field named `error` reports one; a field named `trace`, `debug` or `info` holds data.
        if level.rawValue < LogLevel.warn.rawValue && isKey(line, range) { return nil }
        if isCapitalized(line, range) { return Word(level: level, isStated: byte(line, range.upperBound) != UInt8(ascii: "=")) }
        // A logger or thread may have the name of a level: `[debug] INFO …`
        if nextLevel(line, after: range.upperBound).map({ isCapitalized(line, $0) }) == true { return nil }
        return Word(level: level, isStated: isBracketed(line, range) || isPrefix(line, range))
    }

    private static func isLevel(
        _ name: LogLevel.LibraryName, _ line: UnsafeRawBufferPointer, _ range: Range<Int>, _ address: inout AddressLook
    )
        -> Bool
    {
        let isCapitalized = isCapitalized(line, range)
        if name.use == .capitalized && !isCapitalized { return false }
        if isPrefix(line, range) || followsChannel(line, range) { return true }
        if isBracketed(line, range) { return nextLevel(line, after: range.upperBound) == nil }
        guard isCapitalized, standsAlone(line, range.lowerBound, range.upperBound, &address) else { return false }
        if byte(line, range.upperBound) == UInt8(ascii: "=") { return false }
        return name.use == .distinct || followsTimestamp(line, range) && nextLevel(line, after: range.upperBound) == nil
    }

    /// A line break outside the line.
    private static func byte(_ line: UnsafeRawBufferPointer, _ at: Int) -> UInt8 { line.indices.contains(at) ? line[at] : 0x0A }

    private static func isSeparator(_ byte: UInt8) -> Bool { separators.withUTF8Buffer { $0.contains(byte) } }

    private static func isCapitalized(_ line: UnsafeRawBufferPointer, _ word: Range<Int>) -> Bool { line[word.lowerBound + 1] & 0x20 == 0 }

    private static func isKey(_ line: UnsafeRawBufferPointer, _ word: Range<Int>) -> Bool {
        let end = word.upperBound
        return line.has("=", at: end) || line.has(#"":"#, at: end) || line.has(#"" :"#, at: end)
    }

    /// `error: …` at the beginning of a line.
    private static func isPrefix(_ line: UnsafeRawBufferPointer, _ word: Range<Int>) -> Bool {
        byte(line, word.lowerBound - 1) == 0x0A && byte(line, word.upperBound) == UInt8(ascii: ":")
            && byte(line, word.upperBound + 1) != UInt8(ascii: ":")
    }

    /// `[notice]`, `[info   ]` or `[core:crit]`
    private static func isBracketed(_ line: UnsafeRawBufferPointer, _ word: Range<Int>) -> Bool {
        let before = byte(line, word.lowerBound - 1)
        guard before == UInt8(ascii: "[") || before == UInt8(ascii: ":") else { return false }
        return line[word.upperBound...].prefix(gapBytesMax).first { $0 != UInt8(ascii: " ") } == UInt8(ascii: "]")
    }

    /// Monolog's `[2026-08-20 10:00:00] production.ERROR: …`
    private static func followsChannel(_ line: UnsafeRawBufferPointer, _ word: Range<Int>) -> Bool {
        guard byte(line, word.lowerBound - 1) == UInt8(ascii: "."), byte(line, word.upperBound) == UInt8(ascii: ":") else { return false }
        guard isCapitalized(line, word), word.lowerBound < headerBytesMax else { return false }
        // Elsewhere it is the name of a constant.
        return line[..<word.lowerBound].lastIndex(of: UInt8(ascii: " ")).map { byte(line, $0 - 1) == UInt8(ascii: "]") } ?? true
    }

    /// Whether the previous column ends like a timestamp, or is in brackets.
    private static func followsTimestamp(_ line: UnsafeRawBufferPointer, _ word: Range<Int>) -> Bool {
        let gap = line[..<word.lowerBound].suffix(gapBytesMax)
        guard let last = gap.lastIndex(where: { $0 == UInt8(ascii: "]") || !isSeparator($0) }) else { return false }
        if line[last] == UInt8(ascii: "]") { return true }
        guard Bytes.isDigit(line[last]) || line[last] == UInt8(ascii: "Z") else { return false }
        return line[..<last].reversed().prefix { $0 > 0x20 }.contains(UInt8(ascii: ":"))
    }

    /// The word in the next column, if it is a level.
    private static func nextLevel(_ line: UnsafeRawBufferPointer, after end: Int) -> Range<Int>? {
        let gap = line[end...].prefix(gapBytesMax).prefix(while: isSeparator)
        // Words of a sentence are separated by spaces alone.
        guard gap.contains(where: { $0 != UInt8(ascii: " ") }) else { return nil }
        let word = line[gap.endIndex...].prefix(gapBytesMax).prefix(while: isWordByte)
        return LogLevel.named(UnsafeRawBufferPointer(rebasing: word)) == nil ? nil : word.startIndex..<word.endIndex
    }

    /// Whether the word is the name of a field without a value: `"err":null`, `err=<nil>`
    private static func hasEmptyValue(_ line: UnsafeRawBufferPointer, after end: Int) -> Bool {
        let isQuoted = byte(line, end) == UInt8(ascii: "\"")
        var at = isQuoted ? end + 1 : end
        if isQuoted && byte(line, at) == UInt8(ascii: " ") { at += 1 }
        let isColon = byte(line, at) == UInt8(ascii: ":")
        guard isColon || byte(line, at) == UInt8(ascii: "=") else { return false }
        at += 1
        if isColon && byte(line, at) == UInt8(ascii: " ") { at += 1 }
        if !isColon && byte(line, at) <= 0x20 { return true }
        return emptyValues.contains { value in
            let next = byte(line, at + value.count)
            // After a plain colon, a message may begin with such a word: `error: null pointer`
            let endsValue = next == UInt8(ascii: " ") ? isQuoted || !isColon : next < 0x20 || ",})]".utf8.contains(next)
            return endsValue && value.indices.allSatisfy { byte(line, at + $0) | 0x20 == value[$0] | 0x20 }
        }
    }
}
