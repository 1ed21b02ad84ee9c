import LogModel

/// Walks the members of one JSON object in a line, without building a tree. Nested values come as their text.
public struct JSONFields {
    public struct Member {
        public var key: String
        /// Where the value stands, a string's quotes included.
        public var range: Range<Int>
        /// A string's text with its escapes resolved; the text of numbers and of true, false; nil for null, objects and arrays.
        public var text: [UInt8]?
    }

    private var reader: JSONReader
    private var isDone: Bool
    /// Whether the object ended as it should; known once ``next()`` answered nil.
    public private(set) var isComplete = false

    public init(_ bytes: UnsafeRawBufferPointer) {
        reader = JSONReader(Array(bytes))
        isDone = (try? reader.openObject()) == nil
    }

    /// The next member; nil at the end, and where the text is no JSON any more.
    public mutating func next() -> Member? {
        if isDone { return nil }
        do throws(FormatError) {
            if let member = try member() { return member }
            try reader.end()
            isComplete = true
        } catch {}
        isDone = true
        return nil
    }

    private mutating func member() throws(FormatError) -> Member? {
        guard let key = try reader.nextKey() else { return nil }
        let first = reader.peek()
        let start = reader.offset
        var text: [UInt8]?
        switch first {
        case UInt8(ascii: "\""): text = try reader.stringBytes()
        case UInt8(ascii: "{"), UInt8(ascii: "["), UInt8(ascii: "n"): try reader.skip()
        case UInt8(ascii: "t"), UInt8(ascii: "f"): text = Array((try reader.bool() ? "true" : "false").utf8)
        default: text = Array(try reader.numberText().utf8)
        }
        let end = reader.offset
        // At the end of a text that was cut off the value may be cut off, too.
        guard reader.peek() != nil else { throw reader.failure("unexpected end of input") }
        return Member(key: key, range: start..<end, text: text)
    }
}
