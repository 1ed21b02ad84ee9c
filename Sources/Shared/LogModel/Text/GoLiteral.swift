/// Decodes Go's string literals: `"…"` and `'…'` with escapes, and backquotes without. ``GoQuote`` writes them.
///
///     "a\tb"  →  a, tab, b         "\xff"  →  the byte FF         `\d+`  →  \d+
public enum GoLiteral {
    /// The raw value is the message of Go's scanner.
    public enum Fault: String, Error {
        case unterminated = "literal not terminated"
        case invalidEscape = "invalid char escape"
        case outOfRange = "invalid syntax"
    }

    /// Reads the literal whose opening quote is at `position`, and moves past it.
    public static func read(_ text: [UInt8], at position: inout Int) throws(Fault) -> [UInt8] {
        let quote = text[position]
        position += 1
        if quote == UInt8(ascii: "`") { return try readRaw(text, at: &position) }
        var value: [UInt8] = []
        while position < text.count {
            let byte = text[position]
            position += 1
            switch byte {
            case quote: return value
            case UInt8(ascii: "\n"): throw .unterminated
            case UInt8(ascii: "\\"):
                try text.withBytes { (text) throws(Fault) in try appendEscape(text, at: &position, quote: quote, to: &value) }
            default: value.append(byte)
            }
        }
        throw .unterminated
    }

    /// The value of a text that is exactly one literal; otherwise nil.
    public static func unquote(_ text: [UInt8]) -> [UInt8]? {
        guard let quote = text.first, "\"'`".utf8.contains(quote) else { return nil }
        var position = 0
        guard let value = try? read(text, at: &position), position == text.count else { return nil }
        return value
    }

    /// Decodes the escape whose backslash precedes `position`, and moves past it.
    ///
    /// - Parameter quote: the literal's quote. The other kind cannot be escaped.
    /// - Parameter replacesSurrogates: whether `\ud800` becomes U+FFFD instead of an error.
    public static func appendEscape(
        _ text: UnsafeRawBufferPointer, at position: inout Int, quote: UInt8, replacesSurrogates: Bool = false, to out: inout [UInt8]
    ) throws(Fault) {
        guard position < text.count else { throw .unterminated }
        let letter = text[position]
        switch letter {
        case UInt8(ascii: "0")...UInt8(ascii: "7"):
            guard let byte = UInt8(exactly: try number(text, at: &position, digits: 3, radix: 8)) else { throw .outOfRange }
            out.append(byte)
        case UInt8(ascii: "x"):
            position += 1
            out.append(UInt8(try number(text, at: &position, digits: 2, radix: 16)))
        case UInt8(ascii: "u"), UInt8(ascii: "U"):
            position += 1
            let scalar = try number(text, at: &position, digits: letter == UInt8(ascii: "u") ? 4 : 8, radix: 16)
            guard Unicode.Scalar(scalar) != nil || replacesSurrogates && surrogates.contains(scalar) else { throw .outOfRange }
            GoRune.append(scalar, to: &out)
        default:
            guard let byte = letter == quote ? quote : escapedByte(letter) else { throw .invalidEscape }
            out.append(byte)
            position += 1
        }
    }

    private static let surrogates: ClosedRange<UInt32> = 0xD800...0xDFFF

    private static func readRaw(_ text: [UInt8], at position: inout Int) throws(Fault) -> [UInt8] {
        guard let end = text[position...].firstIndex(of: UInt8(ascii: "`")) else { throw .unterminated }
        // Go drops carriage returns, so a query means the same after an editor changed its line ends.
        let value = text[position..<end].filter { $0 != UInt8(ascii: "\r") }
        position = end + 1
        return value
    }

    private static func escapedByte(_ letter: UInt8) -> UInt8? {
        switch letter {
        case UInt8(ascii: "a"): 0x07
        case UInt8(ascii: "b"): 0x08
        case UInt8(ascii: "f"): 0x0C
        case UInt8(ascii: "n"): 0x0A
        case UInt8(ascii: "r"): 0x0D
        case UInt8(ascii: "t"): 0x09
        case UInt8(ascii: "v"): 0x0B
        case UInt8(ascii: "\\"): letter
        default: nil
        }
    }

    private static func number(_ text: UnsafeRawBufferPointer, at position: inout Int, digits: Int, radix: UInt32) throws(Fault) -> UInt32 {
        precondition(digits <= 8 && radix <= 16, "the value must fit 32 bits")
        var value: UInt32 = 0
        for _ in 0..<digits {
            guard position < text.count, let digit = Hex.value(text[position]), UInt32(digit) < radix else { throw .invalidEscape }
            value = value * radix + UInt32(digit)
            position += 1
        }
        return value
    }
}
