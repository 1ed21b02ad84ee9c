import CShims

/// Walks all values of a JSON object in one pass. It does not validate, so a truncated line yields
/// what it has.
public struct JSONTokens {
    public enum Kind {
        case string
        /// A string that the end of the line has cut off.
        case openString
        /// A number, `true`, `false` or `null`.
        case literal
        case objectStart, objectEnd
    }

    public struct Token {
        public var kind: Kind
        /// The latest key, without quotes.
        public var key: Range<Int>
        /// Without quotes, and with escapes.
        public var value: Range<Int>
        /// The number of objects and arrays around it.
        public var depth: Int
        /// False for an element of an array.
        public var isMember: Bool
    }

    private let line: UnsafeRawBufferPointer
    private var at: Int
    private var key = 0..<0
    private var depth = 0
    private var followsKey = false

    /// - Parameter start: the position of the opening brace.
    public init(_ line: UnsafeRawBufferPointer, from start: Int) {
        self.line = line
        at = start
    }

    public mutating func next() -> Token? {
        while at < line.count {
            let start = at
            at += 1
            switch line[start] {
            case UInt8(ascii: "\""):
                let end = stringEnd()
                at = end + 1
                if end == line.count { return token(.openString, start + 1..<end) }
                guard let colon = JSONScan.token(line, at, line.count),
                    line[colon] == UInt8(ascii: ":")
                else {
                    return token(.string, start + 1..<end)
                }
                key = start + 1..<end
                followsKey = true
                at = colon + 1
            case UInt8(ascii: "{"):
                defer { depth += 1 }
                return token(.objectStart, start..<at)
            case UInt8(ascii: "["):
                depth += 1
                followsKey = false
            case UInt8(ascii: "}"), UInt8(ascii: "]"):
                depth -= 1
                if depth <= 0 { at = line.count }
                if line[start] == UInt8(ascii: "}") { return token(.objectEnd, start..<start + 1) }
            case 0...0x20, UInt8(ascii: ","): continue
            default:
                at = JSONScan.wordEnd(line, at, line.count)
                return token(.literal, start..<at)
            }
        }
        return nil
    }

    @inline(__always)
    private mutating func token(_ kind: Kind, _ value: Range<Int>) -> Token {
        defer { followsKey = false }
        return Token(kind: kind, key: key, value: value, depth: depth, isMember: followsKey)
    }

    /// Returns the position of the closing quote, or the end of the line.
    @inline(__always)
    private func stringEnd() -> Int {
        var end = at
        while end < line.count {
            end = shim_json_string_end(line.baseAddress, line.count, end)
            if end >= line.count || line[end] == UInt8(ascii: "\"") { break }
            end += line[end] == UInt8(ascii: "\\") ? 2 : 1
        }
        return min(end, line.count)
    }
}
