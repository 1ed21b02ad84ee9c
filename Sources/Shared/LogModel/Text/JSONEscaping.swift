/// The characters that a JSON string escapes in addition to quotes, backslashes and C0 controls, and its treatment of invalid UTF-8.
public enum JSONEscaping: Sendable {
    /// Also `<`, `>`, `&`, U+2028 and U+2029, as in Loki's responses. Each invalid byte becomes U+FFFD, as in Go.
    case html
    /// Nothing more. Each invalid sequence becomes one U+FFFD, as in `String(decoding:as:)`.
    case minimal
    /// Nothing more. Invalid bytes are copied, for text that is stored.
    case verbatim
    /// Like ``minimal``, and also the characters that a terminal would interpret.
    case terminal

    /// Whether the character is a C0 or C1 control, DEL, or a mark that reorders text.
    public static func isTerminalControl(_ scalar: UInt32) -> Bool {
        switch scalar {
        case 0..<0x20, 0x7F...0x9F, 0x202A...0x202E, 0x2066...0x2069: true
        default: false
        }
    }

    /// Whether a policy can escape a multibyte character that begins with this byte.
    static func canEscape(leadByte: UInt8) -> Bool { leadByte == 0xC2 || leadByte == 0xE2 }

    func escapes(_ scalar: UInt32) -> Bool {
        switch scalar {
        case 0..<0x20, UInt32(UInt8(ascii: "\"")), UInt32(UInt8(ascii: "\\")): true
        case UInt32(UInt8(ascii: "<")), UInt32(UInt8(ascii: ">")), UInt32(UInt8(ascii: "&")), 0x2028, 0x2029: self == .html
        default: self == .terminal && Self.isTerminalControl(scalar)
        }
    }
}
