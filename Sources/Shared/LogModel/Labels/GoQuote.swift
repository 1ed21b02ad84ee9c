/// Quotes as Go's `strconv.Quote` does, which is how Loki prints label values and queries.
public enum GoQuote {
    /// `say "hi"` → `"say \"hi\""`; control characters become `\n`, `\t`, `\x07`, …; printable Unicode stays.
    public static func quoted(_ text: String) -> String {
        // Nearly all label values: nothing to escape, nothing to look up.
        if text.utf8.allSatisfy(isPlain) { return "\"" + text + "\"" }
        return String(decoding: quoted(bytes: Array(text.utf8)), as: UTF8.self)
    }

    /// Quotes bytes. One that is not UTF-8 becomes `\xff`.
    ///
    /// - Parameter asciiOnly: whether printable characters outside ASCII are escaped too.
    public static func quoted(bytes: [UInt8], asciiOnly: Bool = false) -> [UInt8] {
        var out = [UInt8(ascii: "\"")]
        var at = 0
        while at < bytes.count {
            let (value, length) = GoRune.decode(bytes, at: at)
            if isPlain(bytes[at]) {
                out.append(bytes[at])
            } else if length == 1 {
                appendEscape(byte: bytes[at], to: &out)
            } else if !asciiOnly, let scalar = Unicode.Scalar(value), isPrintable(scalar) {
                out += bytes[at..<at + length]
            } else {
                let isShort = value <= 0xFFFF
                out += (isShort ? "\\u" : "\\U").utf8
                Hex.append(value, digits: isShort ? 4 : 8, to: &out)
            }
            at += length
        }
        out.append(UInt8(ascii: "\""))
        return out
    }

    /// The same of a text as UTF-8.
    static func append(_ text: UnsafeRawBufferPointer, to out: inout [UInt8]) {
        if text.allSatisfy(isPlain) {
            out.append(UInt8(ascii: "\""))
            out.append(contentsOf: text)
            out.append(UInt8(ascii: "\""))
        } else {
            out.append(contentsOf: quoted(String(decoding: text, as: UTF8.self)).utf8)
        }
    }

    private static func isPlain(_ byte: UInt8) -> Bool {
        byte >= 0x20 && byte < 0x7F && byte != UInt8(ascii: "\"") && byte != UInt8(ascii: "\\")
    }

    private static func appendEscape(byte: UInt8, to out: inout [UInt8]) {
        out.append(UInt8(ascii: "\\"))
        switch byte {
        case UInt8(ascii: "\""), UInt8(ascii: "\\"): out.append(byte)
        case 0x07: out.append(UInt8(ascii: "a"))
        case 0x08: out.append(UInt8(ascii: "b"))
        case 0x09: out.append(UInt8(ascii: "t"))
        case 0x0A: out.append(UInt8(ascii: "n"))
        case 0x0B: out.append(UInt8(ascii: "v"))
        case 0x0C: out.append(UInt8(ascii: "f"))
        case 0x0D: out.append(UInt8(ascii: "r"))
        default:
            out.append(UInt8(ascii: "x"))
            Hex.append(UInt32(byte), digits: 2, to: &out)
        }
    }

    /// Go's `strconv.IsPrint`: letters, marks, numbers, punctuation, symbols and the ASCII space.
    public static func isPrintable(_ scalar: Unicode.Scalar) -> Bool {
        if scalar.value < 0x7F { return scalar.value >= 0x20 }
        switch scalar.properties.generalCategory {
        case .control, .format, .surrogate, .privateUse, .unassigned, .lineSeparator, .paragraphSeparator, .spaceSeparator: return false
        default: return true
        }
    }
}
