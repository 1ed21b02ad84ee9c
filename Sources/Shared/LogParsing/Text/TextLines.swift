/// Lines of a text that comes in parts, as UTF-8. The text's first bytes say how it is encoded, whenever they come.
public struct TextLines: Sendable {
    /// Keeps zero bytes, and carriage returns that no line feed follows. Only for a text from its start.
    public var isLiteral = false
    private let encoding: TextEncoding?
    private let lineBytesMax: Int
    private let start: Int64
    /// Nil until the encoding is known.
    private var cutter: LineCutter?
    /// First bytes that may be the beginning of a byte order mark.
    private var head: [UInt8] = []

    /// - Parameters:
    ///   - encoding: nil: what a byte order mark says, else UTF-8.
    ///   - position: where the text begins that is going to come; a mark is looked for only at 0.
    public init(encoding: TextEncoding?, lineBytesMax: Int, position: Int64 = 0) {
        self.encoding = encoding
        self.lineBytesMax = lineBytesMax
        start = position
        if position > 0 { cutter = LineCutter(encoding: encoding ?? .utf8, lineBytesMax: lineBytesMax, position: position) }
    }

    /// Behind the last complete line, in bytes of the text.
    public var position: Int64 { cutter?.position ?? start }
    /// Bytes of the line that has not ended; their first stands at ``position``.
    public var pendingBytes: Int { cutter?.pendingBytes ?? head.count }

    /// False until the encoding is known.
    public var isUTF8: Bool { cutter?.encoding == .utf8 }

    /// Takes a part. `line` gets each complete line, where it begins and where the next one does; false from it ends the part.
    ///
    /// - Returns: false when `line` did.
    @discardableResult
    public mutating func take(_ part: UnsafeRawBufferPointer, line: (UnsafeRawBufferPointer, Int64, Int64) -> Bool) -> Bool {
        if cutter != nil { return cut(part, line) }
        head.append(contentsOf: part)
        return TextEncoding.mayBecomeMark(head) ? true : begin(line)
    }

    /// Gives out the line that has not ended.
    public mutating func flush(line: (UnsafeRawBufferPointer, Int64, Int64) -> Bool) {
        if cutter == nil && !head.isEmpty { _ = begin(line) }
        guard let encoding = cutter?.encoding else { return }
        var text: [UInt8] = []
        cutter?.flush { bytes, start, end in Self.give(bytes, start, end, encoding, &text, line) }
    }

    private mutating func begin(_ line: (UnsafeRawBufferPointer, Int64, Int64) -> Bool) -> Bool {
        let mark = TextEncoding.mark(head)
        let bytes = head[(mark?.count ?? 0)...]
        head = []
        cutter = LineCutter(
            encoding: encoding ?? mark?.encoding ?? .utf8, lineBytesMax: lineBytesMax, position: start + Int64(mark?.count ?? 0))
        cutter?.isLiteral = isLiteral
        return bytes.withUnsafeBytes { cut($0, line) }
    }

    private mutating func cut(_ part: UnsafeRawBufferPointer, _ line: (UnsafeRawBufferPointer, Int64, Int64) -> Bool) -> Bool {
        guard let encoding = cutter?.encoding else { return true }
        if encoding == .utf8 { return cutter?.take(part, line: line) ?? true }
        var text: [UInt8] = []
        return cutter?.take(part) { bytes, start, end in Self.give(bytes, start, end, encoding, &text, line) } ?? true
    }

    private static func give(
        _ bytes: UnsafeRawBufferPointer, _ start: Int64, _ end: Int64, _ encoding: TextEncoding, _ text: inout [UInt8],
        _ line: (UnsafeRawBufferPointer, Int64, Int64) -> Bool
    ) -> Bool {
        if encoding == .utf8 { return line(bytes, start, end) }
        text.removeAll(keepingCapacity: true)
        encoding.decode(bytes, into: &text)
        return text.withUnsafeBytes { line($0, start, end) }
    }
}
