import LogModel

/// A part of a line. Its indices are those of the whole line.
typealias ErrorText = Slice<UnsafeRawBufferPointer>

extension ErrorText {
    var buffer: UnsafeRawBufferPointer { UnsafeRawBufferPointer(rebasing: self) }

    var trimmed: ErrorText {
        var text = drop(while: Bytes.isSpace)
        while let last = text.last, Bytes.isSpace(last) { text.removeLast() }
        return text
    }

    func begins(_ literal: StaticString) -> Bool { prefix(literal.utf8CodeUnitCount).equals(literal) }

    func ends(_ literal: StaticString) -> Bool { suffix(literal.utf8CodeUnitCount).equals(literal) }

    func equals(_ literal: StaticString) -> Bool {
        Bytes.equal(buffer, UnsafeRawBufferPointer(start: literal.utf8Start, count: literal.utf8CodeUnitCount))
    }

    /// Splits at the first occurrence of the separator.
    func cut(at separator: StaticString) -> (before: ErrorText, after: ErrorText)? {
        let first = separator.utf8Start.pointee
        for at in startIndex..<endIndex where base[at] == first && self[at...].begins(separator) {
            return (self[..<at], self[(at + separator.utf8CodeUnitCount)...])
        }
        return nil
    }

    /// The text before the first separator, or all of it.
    func before(_ separator: StaticString) -> ErrorText { cut(at: separator)?.before ?? self }

    /// The text after the last byte that matches, or all of it.
    func afterLast(where isSeparator: (UInt8) -> Bool) -> ErrorText { lastIndex(where: isSeparator).map { self[($0 + 1)...] } ?? self }

    /// Removes the first line and returns it without its line break.
    mutating func popLine() -> ErrorText? {
        if isEmpty { return nil }
        let line = prefix { $0 != 0x0A }
        self = self[line.endIndex...].dropFirst()
        return line
    }

    /// Removes the quoted string at the start and returns its content, with escapes. An unterminated string extends to the end.
    mutating func popQuoted() -> ErrorText {
        let quote = base[startIndex]
        var end = startIndex + 1
        while end < endIndex && base[end] != quote { end += base[end] == UInt8(ascii: "\\") ? 2 : 1 }
        let content = self[startIndex + 1..<Swift.min(end, endIndex)]
        self = self[content.endIndex...].dropFirst()
        return content
    }

    /// Whether this is a name such as `java.io.IOException` or `TypeError`.
    var hasExceptionSuffix: Bool { ends("Exception") || ends("Error") }
}

extension UInt8 {
    var isUppercase: Bool { self &- 0x41 < 26 }
    var isLowercase: Bool { self &- 0x61 < 26 }

    @inline(__always)
    func isOne(of bytes: StaticString) -> Bool {
        UnsafeBufferPointer(start: bytes.utf8Start, count: bytes.utf8CodeUnitCount).contains(self)
    }
}

/// A set of words that ignores case and punctuation: `stacktrace` also matches `stack_trace` and `stackTrace`.
struct Vocabulary {
    private let hashes: [UInt64]
    private static let wordBytesMax = 24

    init(_ words: String) { hashes = words.utf8.split(separator: 0x20).map(Self.hash) }

    func contains(_ word: ErrorText) -> Bool { word.count <= Self.wordBytesMax && hashes.contains(Self.hash(word)) }

    private static func hash(_ word: some Sequence<UInt8>) -> UInt64 {
        word.reduce(1) { $1.isOne(of: "._-") ? $0 : ($0 ^ UInt64($1 | 0x20)) &* 0x100_0000_01B3 }
    }
}
