import LogModel

/// The color codes of terminals, such as `ESC[1;31m`.
public enum ColorCode {
    public static let escape: UInt8 = 0x1B
    private static let escapeInJSON = Array(#"\u001"#.utf8)

    /// The end of the code at `start`, whose `ESC` may be written as in JSON; nil if there is none.
    public static func end(in text: UnsafeRawBufferPointer, at start: Int) -> Int? {
        guard start < text.count else { return nil }
        var at = start + 1
        if text[start] != escape {
            at += escapeInJSON.count
            guard text[start] == UInt8(ascii: "\\"), at <= text.count else { return nil }
            guard Bytes.hasPrefix(text, escapeInJSON, at: start), text[at - 1] | 0x20 == UInt8(ascii: "b") else { return nil }
        }
        guard at < text.count, text[at] == UInt8(ascii: "[") else { return nil }
        at += 1
        while at < text.count, Bytes.isDigit(text[at]) || text[at] == UInt8(ascii: ";") { at += 1 }
        return at < text.count && text[at] == UInt8(ascii: "m") ? at + 1 : nil
    }
}
