import LineReading
import LogModel

/// Decodes rsyslog's octal escapes of line feeds, tabs, carriage returns and color codes.
///
/// rsyslog does not escape `#` itself, so only the context tells an escape from text:
///
///     failed#012#011at Shop.pay     two lines
///     order #012 has color:#012abc  unchanged
public enum SyslogEscapes {
    private enum Reading { case text, possible, certain }

    private static let escapeBytes = 4
    private static let hash = UInt8(ascii: "#")
    private static let wordBytesMax = 64

    /// Changes a message only if at least one of its escapes is certain.
    ///
    /// - Parameter start: where the message begins, after a header.
    public static func decode(_ line: inout [UInt8], from start: Int = 0) {
        guard let message = line.withUnsafeBytes({ decoded($0[start...].buffer) }) else { return }
        line.replaceSubrange(start..., with: message)
    }

    private static func decoded(_ text: UnsafeRawBufferPointer) -> [UInt8]? {
        // Escaping leaves no control character, and a line of JSON had none.
        guard text[...].contains(hash), !text.has("{\""), !text.contains(where: { $0 < 0x20 })
        else { return nil }
        var result: [UInt8] = []
        var isCertain = false
        var at = 0
        while at < text.count {
            if let byte = control(in: text, at: at), case let reading = read(byte, text, at: at),
                reading != .text
            {
                isCertain = isCertain || reading == .certain
                result.append(byte)
                at += escapeBytes
            } else {
                result.append(text[at])
                at += 1
            }
        }
        return isCertain ? result : nil
    }

    private static func control(in text: UnsafeRawBufferPointer, at: Int) -> UInt8? {
        guard text.indices.contains(at), text[at] == hash else { return nil }
        if text.has("#011", at: at) { return 0x09 }
        if text.has("#012", at: at) { return 0x0A }
        if text.has("#015", at: at) { return 0x0D }
        return text.has("#033[", at: at) ? 0x1B : nil
    }

    private static func read(_ byte: UInt8, _ text: UnsafeRawBufferPointer, at: Int) -> Reading {
        let after = text[(at + escapeBytes)...].prefix(wordBytesMax)
        if byte == 0x1B {
            let ending = after.dropFirst().first { !Bytes.isDigit($0) && !$0.isOne(of: ";") }
            return ending == UInt8(ascii: "m") ? .certain : .text
        }
        let neighbors = [at - escapeBytes, at + escapeBytes]
        if neighbors.contains(where: { control(in: text, at: $0) != nil }) { return .certain }
        // PHP numbers its frames.
        if after.begins("#0 ") || after.begins("Traceback ") { return .certain }
        if at == 0 && byte == 0x09 && after.first?.isOne(of: "/.") == true { return .certain }
        let before = text[..<at].suffix(wordBytesMax).afterLast { $0 == 0x20 }
        let beginsWord = before.last?.isOne(of: "=([") ?? true
        if after.begins("  ") { return beginsWord ? .possible : .certain }
        if beginsWithWord(after) {
            let mayBeFragment = before.contains(UInt8(ascii: "/"))
            return mayBeFragment || beginsWord && at > 0 ? .possible : .certain
        }
        let isNumber = byte != 0x09 && after.first.map(Bytes.isDigit) == true
        let isQuoted = before.last?.isOne(of: "'\"") == true && after.first == before.last
        return beginsWord || isNumber || isQuoted ? .text : .possible
    }

    /// False for the rest of a color or of a code such as `#012XL`.
    private static func beginsWithWord(_ text: LineText) -> Bool {
        let letters = text.prefix { $0.isLowercase || $0.isUppercase }
        guard letters.contains(where: { Hex.value($0) == nil }) else { return false }
        return letters.count >= (letters.contains(where: \.isLowercase) ? 2 : 4)
    }
}
