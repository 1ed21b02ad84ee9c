import Glibc
import LogModel

/// A set of bytes.
struct ByteSet: Sendable {
    static let alphanumeric = ByteSet("", alphanumeric: true)

    private var words = SIMD4<UInt64>()

    /// - Parameter alphanumeric: whether ASCII letters and digits are members too.
    init(_ members: String, alphanumeric: Bool = false) {
        let letters = alphanumeric ? (0...UInt8.max).filter(\.isAlphanumeric) : []
        for byte in members.utf8 + letters { words[Int(byte >> 6)] |= 1 &<< UInt64(byte) }
    }

    func contains(_ byte: UInt8) -> Bool { words[Int(byte >> 6)] &>> UInt64(byte) & 1 != 0 }
}

extension UInt8 {
    var isDigit: Bool { Bytes.isDigit(self) }
    var isUppercase: Bool { self &- UInt8(ascii: "A") < 26 }
    var isLowercase: Bool { self &- UInt8(ascii: "a") < 26 }
    var isLetter: Bool { (self | 0x20) &- UInt8(ascii: "a") < 26 }
    var isAlphanumeric: Bool { isDigit || isLetter }
    var lowercased: UInt8 { isUppercase ? self | 0x20 : self }
}

extension UnsafeRawBufferPointer {
    func part(_ range: Range<Int>) -> UnsafeRawBufferPointer { UnsafeRawBufferPointer(rebasing: self[range]) }

    /// Returns 0 outside the text.
    func byte(_ at: Int) -> UInt8 { at >= 0 && at < count ? self[at] : 0 }

    func has(_ scalar: Unicode.Scalar, at: Int) -> Bool { byte(at) == UInt8(truncatingIfNeeded: scalar.value) }

    /// Whether the lowercase `word` is at this position, in any case.
    func has(word: StaticString, at start: Int) -> Bool {
        (0..<word.utf8CodeUnitCount).allSatisfy { byte(start + $0).lowercased == word.utf8Start[$0] }
    }

    /// Returns the range of the first of the lowercase `words` that is at this position, in any case.
    func word(of words: [StaticString], at start: Int) -> Range<Int>? {
        words.first { has(word: $0, at: start) }.map { start..<start + $0.utf8CodeUnitCount }
    }

    /// Whether one of the lowercase `words` ends at this position, in any case.
    func endsWithWord(of words: [StaticString], at end: Int) -> Bool {
        words.contains { has(word: $0, at: end - $0.utf8CodeUnitCount) }
    }

    /// Returns the end of the run of members that begins at `start`, looking at no more than `limit` bytes.
    func end(of set: ByteSet, from start: Int, limit: Int = .max) -> Int {
        var at = start
        while at < count, at - start < limit, set.contains(self[at]) { at += 1 }
        return at
    }

    func position(of byte: UInt8, from start: Int) -> Int? {
        guard let base = baseAddress, start < count, let found = memchr(base + start, Int32(byte), count - start) else { return nil }
        return UnsafeRawPointer(found) - base
    }
}
