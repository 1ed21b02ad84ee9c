import LogModel

extension Base64 {
    /// What templates get of a text. Missing padding is added; of text that is none the complaint is the value, with the place that Go names:
    /// `illegal base64 data at input byte 0`.
    static func decodedAsGo(_ text: [UInt8]) -> [UInt8] {
        let text = text + [UInt8](repeating: padding, count: (4 - text.count % 4) % 4)
        var out: [UInt8] = []
        var word: UInt32 = 0
        var digits = 0
        for (at, byte) in text.enumerated() where !isLineEnd(byte) {
            if let digit = digitValues[Int(byte)] {
                word = word << 6 | UInt32(digit)
                digits += 1
                if digits == 4 {
                    out += [UInt8(truncatingIfNeeded: word >> 16), UInt8(truncatingIfNeeded: word >> 8), UInt8(truncatingIfNeeded: word)]
                    (word, digits) = (0, 0)
                }
            } else if byte == padding, digits >= 2 {
                if let fault = fault(inPadding: text[(at + 1)...], digits: digits) { return illegal(fault) }
                if digits == 2 { return out + [UInt8(truncatingIfNeeded: word >> 4)] }
                return out + [UInt8(truncatingIfNeeded: word >> 10), UInt8(truncatingIfNeeded: word >> 2)]
            } else {
                return illegal(at)
            }
        }
        return digits == 0 ? out : illegal(text.count - digits)
    }

    private static let digitValues = (0...UInt8.max).map { alphabet.firstIndex(of: $0) }
    private static let padding = UInt8(ascii: "=")

    private static func isLineEnd(_ byte: UInt8) -> Bool { byte == 0x0A || byte == 0x0D }

    /// What Go complains of behind the first `=`: two digits need a second one, and then the text must end.
    private static func fault(inPadding rest: ArraySlice<UInt8>, digits: Int) -> Int? {
        var rest = rest.drop(while: isLineEnd)
        if digits == 2 {
            guard let next = rest.first else { return rest.endIndex }
            guard next == padding else { return rest.startIndex - 1 }
            rest = rest.dropFirst().drop(while: isLineEnd)
        }
        return rest.isEmpty ? nil : rest.startIndex
    }

    private static func illegal(_ at: Int) -> [UInt8] { Array("illegal base64 data at input byte \(at)".utf8) }
}
