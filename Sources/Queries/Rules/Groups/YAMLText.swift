/// Writes YAML as Loki's answers have it: four blanks of indent, and no more quotes than needed.
///
///     var text = YAMLText()
///     text.value("expr", "a\nb\n", indent: 6)        //       expr: |\n        a\n        b\n
struct YAMLText {
    private(set) var text = ""

    /// Where what belongs to a key at `indent` begins: at the next multiple of four.
    static func below(_ indent: Int) -> Int { 4 * ((indent + 4) / 4) }

    mutating func line(_ line: String, indent: Int) { text += String(repeating: " ", count: indent) + line + "\n" }

    /// - Parameter dash: the key is the first of an element of a list.
    mutating func value(_ name: String, _ value: String, indent: Int, dash: Bool = false) {
        let start = String(repeating: " ", count: dash ? indent - 2 : indent) + (dash ? "- " : "") + Self.scalar(name) + ":"
        guard value.utf8.contains(0x0A), Self.mayBeBlock(value) else {
            text += start + " " + Self.scalar(value) + "\n"
            return
        }
        let rest = value.hasSuffix("\n\n") ? "+" : value.hasSuffix("\n") ? "" : "-"
        text += start + " |" + rest + "\n"
        var lines = value.split(separator: "\n", omittingEmptySubsequences: false)
        if value.hasSuffix("\n") { lines.removeLast() }
        for line in lines { text += (line.isEmpty ? "" : String(repeating: " ", count: Self.below(indent)) + line) + "\n" }
    }

    /// On one line: plain, in single quotes, or in double quotes.
    static func scalar(_ text: String) -> String {
        if isOther(text) || !text.unicodeScalars.allSatisfy(isPrintable) { return doubleQuoted(text) }
        if mayBePlain(text) { return text }
        return "'" + text.unicodeScalars.map { $0 == "'" ? "''" : String($0) }.joined() + "'"
    }

    private static func mayBeBlock(_ text: String) -> Bool {
        guard let first = text.unicodeScalars.first, first != " ", first != "\n", text.unicodeScalars.last != " " else { return false }
        return text.unicodeScalars.allSatisfy { $0 == "\n" || isPrintable($0) }
    }

    private static func isPrintable(_ scalar: Unicode.Scalar) -> Bool {
        switch scalar.value {
        case 0x20...0x7E, 0xA0...0xD7FF, 0xE000...0xFEFE, 0xFF00...0xFFFD, 0x10000...0x10FFFF:
            scalar.value != 0x2028 && scalar.value != 0x2029
        default: false
        }
    }

    private static func mayBePlain(_ text: String) -> Bool {
        let bytes = Array(text.utf8)
        guard let first = bytes.first, first != 0x20, bytes.last != 0x20 else { return false }
        if bytes.starts(with: "---".utf8) || bytes.starts(with: "...".utf8) { return false }
        if "#,[]{}&*!|>'\"%@`".utf8.contains(first) { return false }
        if "-?:".utf8.contains(first), bytes.count == 1 || bytes[1] == 0x20 { return false }
        for (at, byte) in bytes.enumerated() {
            if byte == UInt8(ascii: ":"), at + 1 == bytes.count || bytes[at + 1] == 0x20 { return false }
            if byte == UInt8(ascii: "#"), at > 0, bytes[at - 1] == 0x20 { return false }
        }
        return true
    }

    private static let words: Set<String> = [
        "", "~", "null", "true", "false", "y", "n", "yes", "no", "on", "off", "<<", ".nan", ".inf", "+.inf", "-.inf",
    ]

    /// Whether the text, written plainly, would be read as a number, a boolean, a time or nothing.
    private static func isOther(_ text: String) -> Bool {
        if text.utf8.count <= 5, words.contains(text.lowercased()) { return true }
        var rest = text.utf8[...]
        if let sign = rest.first, sign == UInt8(ascii: "-") || sign == UInt8(ascii: "+") { rest = rest.dropFirst() }
        let isDigit = { (byte: UInt8) in (48...57).contains(byte) || byte == UInt8(ascii: "_") }
        guard let first = rest.first, (48...57).contains(first) || first == UInt8(ascii: ".") && rest.count > 1 else { return false }
        let second = rest.dropFirst().first.map { $0 | 0x20 }
        if first == 48, let second, "xob".utf8.contains(second) {
            return rest.count > 2 && rest.dropFirst(2).allSatisfy { isDigit($0) || (97...102).contains($0 | 0x20) }
        }
        // 2026-12-21, 12:30:45
        if rest.allSatisfy({ isDigit($0) || "-:.TZtz +".utf8.contains($0) }), rest.contains(where: { "-:".utf8.contains($0) }) {
            return true
        }
        rest = rest.drop(while: isDigit)
        if rest.first == UInt8(ascii: ".") { rest = rest.dropFirst().drop(while: isDigit) }
        if let mark = rest.first, mark | 0x20 == UInt8(ascii: "e") {
            rest = rest.dropFirst()
            if let sign = rest.first, "+-".utf8.contains(sign) { rest = rest.dropFirst() }
            return !rest.isEmpty && rest.allSatisfy(isDigit)
        }
        return rest.isEmpty
    }

    private static func doubleQuoted(_ text: String) -> String {
        var out = "\""
        for scalar in text.unicodeScalars {
            switch scalar {
            case "\"": out += "\\\""
            case "\\": out += "\\\\"
            case "\n": out += "\\n"
            case "\t": out += "\\t"
            case "\r": out += "\\r"
            case _ where isPrintable(scalar): out.unicodeScalars.append(scalar)
            default:
                let digits = String(scalar.value, radix: 16, uppercase: true)
                let (mark, width) = scalar.value < 0x100 ? ("x", 2) : scalar.value < 0x10000 ? ("u", 4) : ("U", 8)
                out += "\\\(mark)" + String(repeating: "0", count: width - digits.count) + digits
            }
        }
        return out + "\""
    }
}
