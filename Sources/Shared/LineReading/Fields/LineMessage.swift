/// Where the message of a JSON or logfmt line is.
public struct LineMessage {
    /// The text, without quotes and with its escapes.
    public let text: Range<Int>
    /// With the key and the quotes: `"msg":"…"`.
    public let member: Range<Int>

    /// The kinds of keys that may hold a message, in the order of precedence.
    public enum Key: Int, Comparable {
        /// Serilog's message before its values are filled in.
        case template
        case message
        /// A key that may also hold other data, such as `body`.
        case other

        private static let words = [
            Vocabulary("@mt messagetemplate"), Vocabulary("msg message @m @message shortmessage"),
            Vocabulary("log body event text textpayload"),
        ]

        public init?(_ name: LineText) {
            guard let rank = Self.words.firstIndex(where: { $0.contains(name) }) else { return nil }
            self.init(rawValue: rank)
        }

        public static func < (a: Key, b: Key) -> Bool { a.rawValue < b.rawValue }
    }

    /// Nil: the line has no such field.
    public init?(_ line: UnsafeRawBufferPointer) {
        guard let first = JSONScan.token(line, 0, line.count),
            let found = line[first] == UInt8(ascii: "{") ? Self.inJSON(line, first..<line.count, depth: 0) : Self.inLogfmt(line)
        else { return nil }
        (text, member) = Self.inEscapedJSON(line, found.text) ?? found
    }

    private typealias Found = (text: Range<Int>, member: Range<Int>)

    private static func rank(_ key: Range<Int>, in line: UnsafeRawBufferPointer) -> Int? {
        Key(line[key])?.rawValue
    }

    private static func inJSON(_ line: UnsafeRawBufferPointer, _ range: Range<Int>, depth: Int) -> Found? {
        var members = JSONMembers(line, range.lowerBound, range.upperBound)
        var (best, bestRank) = (Found?.none, Int.max)
        while bestRank > 1, let member = members.next() {
            if member.value.kind == .string, !member.value.range.isEmpty, let rank = rank(member.key, in: line), rank < bestRank {
                (best, bestRank) = ((member.value.range, member.key.lowerBound - 1..<member.value.end), rank)
            } else if member.value.kind == .object, depth == 0, best == nil {
                // `{"fields":{"message":"…"}}` counts if the line has none of its own.
                best = inJSON(line, member.value.range, depth: 1)
            }
        }
        return best
    }

    private static let escapedKeys = ["msg", "message"].map { Array(#"\"\#($0)\":\""#.utf8) }

    /// Docker's `log` field may hold the application's JSON as a string.
    private static func inEscapedJSON(_ line: UnsafeRawBufferPointer, _ range: Range<Int>) -> Found? {
        guard range.count > 8, line[range].starts(with: #"{\""#.utf8),
            let key = escapedKeys.lazy.compactMap({ line[range].firstRange(of: $0) }).first
        else { return nil }
        var at = key.upperBound
        while at + 1 < range.upperBound {
            guard line[at] == UInt8(ascii: "\\") else {
                at += 1
                continue
            }
            if line[at + 1] == UInt8(ascii: "\"") { return at > key.upperBound ? (key.upperBound..<at, key.lowerBound..<at + 2) : nil }
            // An escaped backslash escapes what follows it in the inner string.
            at += line[at + 1] == UInt8(ascii: "\\") && at + 2 < range.upperBound && line[at + 2] == UInt8(ascii: "\\") ? 4 : 2
        }
        return nil
    }

    private static func inLogfmt(_ line: UnsafeRawBufferPointer) -> Found? {
        var parts = TextParts(line)
        // After a word without a value, the line is text.
        while let pair = parts.nextPair(), !parts.hasProse {
            guard !pair.value.isEmpty, let rank = rank(pair.key, in: line), rank <= 1 || pair.quote != nil else { continue }
            let quotes = pair.quote == nil ? 0 : 1
            return (pair.value, pair.key.lowerBound..<pair.value.upperBound + quotes)
        }
        return nil
    }
}
