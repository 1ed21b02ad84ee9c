import LogModel

/// Divides a text into the pieces that an edit may change without breaking JSON. Quotes, brackets, commas and colons belong to none.
///
/// It recognizes a text that is an array or a string, and objects anywhere. It checks tokens and brackets but not the grammar, since
/// invalid JSON has nothing to lose.
struct TextPieces {
    enum Kind {
        /// Outside JSON.
        case text
        case key
        case string
        /// A number, `true`, `false` or `null`.
        case scalar
    }

    struct Piece {
        var kind: Kind
        /// Without quotes.
        var range: Range<Int>
    }

    private static let space = ByteSet(" \t\r\n")
    private static let scalarBytes = ByteSet("+-.", alphanumeric: true)
    private static let numberBytes = ByteSet("0123456789+-.eE")
    /// Keeps the work linear.
    private static let failuresMax = 8

    /// Ascending.
    private(set) var pieces: [Piece] = []

    init(_ text: UnsafeRawBufferPointer) {
        pieces.reserveCapacity(text.count / 8 + 1)
        let first = text.end(of: Self.space, from: 0)
        if text.has("[", at: first) || text.has("\"", at: first) {
            if let end = readValue(text, from: first), text.end(of: Self.space, from: end) == text.count { return }
            pieces.removeAll(keepingCapacity: true)
        }
        var done = 0
        var from = first
        var failures = 0
        while failures < Self.failuresMax, let start = text.position(of: UInt8(ascii: "{"), from: from) {
            from = start + 1
            guard text.has("\"", at: text.end(of: Self.space, from: from)) else { continue }
            let count = pieces.count
            add(.text, done..<start)
            if let end = readValue(text, from: start) {
                done = end
                from = end
            } else {
                pieces.removeLast(pieces.count - count)
                failures += 1
            }
        }
        add(.text, done..<text.count)
    }

    /// Returns the index of the first piece that ends after this position.
    func index(after position: Int) -> Int { pieces.indices.partition { pieces[$0].range.upperBound <= position } }

    /// Returns the range cut at the end of the JSON string value in which it begins, so that `\S+` does not run into the next fields.
    func confined(_ range: Range<Int>) -> Range<Int> {
        let index = index(after: range.lowerBound)
        guard index < pieces.count, pieces[index].kind == .string, pieces[index].range.contains(range.lowerBound) else { return range }
        return range.clamped(to: pieces[index].range)
    }

    private mutating func add(_ kind: Kind, _ range: Range<Int>) {
        if !range.isEmpty { pieces.append(Piece(kind: kind, range: range)) }
    }

    /// Returns the end of the value, or nil if it is not JSON.
    private mutating func readValue(_ text: UnsafeRawBufferPointer, from start: Int) -> Int? {
        var depth = 0
        var at = start
        while at < text.count {
            var end = at + 1
            switch Unicode.Scalar(text[at]) {
            case "{", "[": depth += 1
            case "}", "]": depth -= 1
            case ",", ":", " ", "\t", "\r", "\n": break
            case "\"":
                while end < text.count && !text.has("\"", at: end) { end += text.has("\\", at: end) ? 2 : 1 }
                guard end < text.count else { return nil }
                let isKey = text.has(":", at: text.end(of: Self.space, from: end + 1))
                add(isKey ? .key : .string, at + 1..<end)
                end += 1
            default:
                end = text.end(of: Self.scalarBytes, from: at)
                guard Self.isScalar(text, at..<end) else { return nil }
                add(.scalar, at..<end)
            }
            if depth == 0 { return end }
            at = end
        }
        return nil
    }

    private static func isScalar(_ text: UnsafeRawBufferPointer, _ range: Range<Int>) -> Bool {
        // Numbers with only spaces between them are not JSON, and may be one card number.
        let next = text.end(of: space, from: range.upperBound)
        guard !range.isEmpty, text.has(",", at: next) || text.has("}", at: next) || text.has("]", at: next) else { return false }
        if text[range].allSatisfy(numberBytes.contains) { return true }
        return ["true", "false", "null", "NaN", "Infinity", "-Infinity"].contains { text[range].elementsEqual($0.utf8) }
    }
}
