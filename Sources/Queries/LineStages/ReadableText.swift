import LineReading
import LogModel

/// A text as a person reads it, for `search`: with JSON's escapes decoded, without colors, and with `İ`, `ı` and `ß` as `i` and `ss`.
public struct ReadableText: Sendable {
    /// A letter that Unicode's simple case folding does not map to its ASCII spelling.
    public struct Letter: Sendable {
        public let scalar: Unicode.Scalar
        /// In lower case.
        public let ascii: [UInt8]
        let bytes: [UInt8]

        init(_ scalar: Unicode.Scalar, _ ascii: String) {
            self.scalar = scalar
            self.ascii = Array(ascii.utf8)
            bytes = Array(scalar.utf8)
        }
    }

    public static let letters = [Letter("İ", "i"), Letter("ı", "i"), Letter("ß", "ss"), Letter("ẞ", "ss")]

    /// JSON in a string of JSON in Docker's wrapper is escaped three times.
    private static let depthMax = 3
    private static let backslash = Array("\\".utf8)
    private static let colorStart: [UInt8] = [0x1B]

    private let letters: [Letter]
    private let showsEscapes: Bool

    /// - Parameters:
    ///   - letters: those to read as ASCII too.
    ///   - showsEscapes: whether JSON is also read as it is stored, in which `\nerror` contains `nerror`.
    public init(letters: [Letter], showsEscapes: Bool) {
        self.letters = letters
        self.showsEscapes = showsEscapes
    }

    /// No encoder escapes these, and no color is read between two of them. So a search for a word or an ID can prune by its own bytes.
    public static func isWordByte(_ byte: UInt8) -> Bool {
        Bytes.isNameByte(byte) || byte == UInt8(ascii: "-") || byte == UInt8(ascii: ".")
    }

    public static func isEscapable(_ scalar: Unicode.Scalar) -> Bool {
        // These two fold to ASCII letters.
        scalar.isASCII ? !isWordByte(UInt8(scalar.value)) : scalar != "\u{212A}" && scalar != "\u{17F}"
    }

    /// Whether the test holds for the text before or after a round of decoding.
    public func anyReading(of text: UnsafeRawBufferPointer, satisfies test: (UnsafeRawBufferPointer) -> Bool) -> Bool {
        guard Bytes.find(Self.backslash, in: text) != nil else { return anySpelling(of: text, satisfies: test) }
        let hiddenRounds = showsEscapes ? 0 : Self.jsonDepth(of: text)
        return withUnsafeTemporaryAllocation(byteCount: text.count, alignment: 1) { buffer in
            var decoded = UnsafeMutableRawBufferPointer(rebasing: buffer[..<text.count])
            decoded.copyMemory(from: text)
            for round in 0..<Self.depthMax {
                if round >= hiddenRounds && anySpelling(of: UnsafeRawBufferPointer(decoded), satisfies: test) { return true }
                let count = Self.decode(decoded)
                if count == decoded.count && round >= hiddenRounds { return false }
                decoded = UnsafeMutableRawBufferPointer(rebasing: decoded[..<count])
            }
            return anySpelling(of: UnsafeRawBufferPointer(decoded), satisfies: test)
        }
    }

    /// The rounds in which a backslash is certainly an escape. In other text it may be a part of `C:\new`.
    private static func jsonDepth(of text: UnsafeRawBufferPointer) -> Int {
        guard text.starts(with: #"{""#.utf8), text.last == UInt8(ascii: "}") else { return 0 }
        return text.starts(with: #"{"log":"{\""#.utf8) ? 2 : 1
    }

    private func anySpelling(of text: UnsafeRawBufferPointer, satisfies test: (UnsafeRawBufferPointer) -> Bool) -> Bool {
        if test(text) { return true }
        let hasColors = Bytes.find(Self.colorStart, in: text) != nil
        guard hasColors || letters.contains(where: { Bytes.find($0.bytes, in: text) != nil }) else { return false }
        var plain: [UInt8] = []
        if hasColors {
            Decolorizer.strip(text, into: &plain, separating: Self.isWordByte)
            if plain.withUnsafeBytes(test) { return true }
        } else {
            plain.append(contentsOf: text)
        }
        for letter in letters where plain.withUnsafeBytes({ Bytes.find(letter.bytes, in: $0) }) != nil {
            plain.replace(letter.bytes, with: letter.ascii)
        }
        return plain.withUnsafeBytes(test)
    }

    /// Decodes in place, and returns the new length. Invalid escapes stay as they are.
    private static func decode(_ text: UnsafeMutableRawBufferPointer) -> Int {
        let source = UnsafeRawBufferPointer(text)
        var (read, written) = (0, 0)
        while read < source.count {
            guard source[read] == UInt8(ascii: "\\"), let (scalar, length) = escape(source, at: read) else {
                text[written] = source[read]
                (read, written) = (read + 1, written + 1)
                continue
            }
            read += length
            UTF8.encode(scalar) { byte in
                text[written] = byte
                written += 1
            }
        }
        return written
    }

    private static func escape(_ text: UnsafeRawBufferPointer, at start: Int) -> (scalar: Unicode.Scalar, length: Int)? {
        guard start + 1 < text.count else { return nil }
        let simple = JSONUnescape.simple[Int(text[start + 1])]
        if simple != 0 { return (Unicode.Scalar(simple), 2) }
        guard var value = codeUnit(text, at: start) else { return nil }
        var length = 6
        if (0xD800..<0xDC00).contains(value), let low = codeUnit(text, at: start + 6), (0xDC00..<0xE000).contains(low) {
            value = 0x10000 + ((value - 0xD800) << 10) + (low - 0xDC00)
            length = 12
        }
        // A backslash from `\u005c` could start an escape that has no marker in the stored text.
        guard let scalar = Unicode.Scalar(value), scalar != "\\", isEscapable(scalar) else { return nil }
        return (scalar, length)
    }

    private static func codeUnit(_ text: UnsafeRawBufferPointer, at start: Int) -> UInt32? {
        guard start + 6 <= text.count, text[start] == UInt8(ascii: "\\"), text[start + 1] == UInt8(ascii: "u") else { return nil }
        return Hex.codeUnit(text, at: start + 2, end: text.count).map { UInt32($0) }
    }
}
