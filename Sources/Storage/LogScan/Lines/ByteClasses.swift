/// The classes of bytes that occur in the values of a column, one bit each.
public struct ByteClasses: OptionSet, Hashable, Sendable {
    public var rawValue: UInt16

    public static let digit = ByteClasses(rawValue: 1)
    public static let lowerHex = ByteClasses(rawValue: 2)
    public static let lower = ByteClasses(rawValue: 4)
    public static let upperHex = ByteClasses(rawValue: 8)
    public static let upper = ByteClasses(rawValue: 16)
    public static let dash = ByteClasses(rawValue: 32)
    public static let dot = ByteClasses(rawValue: 64)
    public static let colon = ByteClasses(rawValue: 128)
    public static let slash = ByteClasses(rawValue: 256)
    static let underscore = ByteClasses(rawValue: 512)
    public static let space = ByteClasses(rawValue: 1024)
    public static let quote = ByteClasses(rawValue: 2048)
    public static let backslash = ByteClasses(rawValue: 4096)
    public static let punctuation = ByteClasses(rawValue: 8192)
    public static let control = ByteClasses(rawValue: 16384)
    public static let beyondASCII = ByteClasses(rawValue: 32768)

    /// ASCII letters and digits.
    public static let word: UInt16 = 31

    /// By byte.
    public static let table: [UInt16] = (0..<256).map { byte in one(UInt8(byte)).rawValue }

    private static func one(_ byte: UInt8) -> ByteClasses {
        switch byte {
        case UInt8(ascii: "0")...UInt8(ascii: "9"): .digit
        case UInt8(ascii: "a")...UInt8(ascii: "f"): .lowerHex
        case UInt8(ascii: "g")...UInt8(ascii: "z"): .lower
        case UInt8(ascii: "A")...UInt8(ascii: "F"): .upperHex
        case UInt8(ascii: "G")...UInt8(ascii: "Z"): .upper
        case UInt8(ascii: "-"): .dash
        case UInt8(ascii: "."): .dot
        case UInt8(ascii: ":"): .colon
        case UInt8(ascii: "/"): .slash
        case UInt8(ascii: "_"): .underscore
        case UInt8(ascii: " "): .space
        case UInt8(ascii: "\""): .quote
        case UInt8(ascii: "\\"): .backslash
        case 0..<32, 127: .control
        case 128...: .beyondASCII
        default: .punctuation
        }
    }

    public init(rawValue: UInt16) { self.rawValue = rawValue }

    public init(_ bytes: some Sequence<UInt8>) {
        rawValue = bytes.reduce(0) { $0 | Self.table[Int($1)] }
    }

    /// Whether a byte of a needle can be one of these; folded, an ASCII letter is also its other case.
    func admits(_ byte: UInt8, folded: Bool) -> Bool {
        if rawValue & Self.table[Int(byte)] != 0 { return true }
        return folded && byte >= 97 && byte <= 122 && rawValue & Self.table[Int(byte & 0xDF)] != 0
    }
}
