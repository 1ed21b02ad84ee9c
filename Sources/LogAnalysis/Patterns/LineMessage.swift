import LineStages
import LogEngine

/// Where the message of a JSON or logfmt line is.
struct LineMessage {
    /// The text, without quotes and with its escapes.
    let text: Range<Int>
    /// With the key and the quotes: `"msg":"…"`.
    let member: Range<Int>

    /// The most likely one first.
    private static let keys: [[UInt8]] = [
        "msg", "message", "@message", "@m", "@mt", "short_message", "MESSAGE", "Message", "log", "body", "Body", "event", "text",
    ].map { Array($0.utf8) }

    /// Nil: the line has no such field.
    init?(_ line: UnsafeRawBufferPointer) {
        guard let first = JSONScan.token(line, 0, line.count),
            let found = line[first] == UInt8(ascii: "{") ? Self.inJSON(line, first..<line.count, depth: 0) : Self.inLogfmt(line)
        else { return nil }
        (text, member) = Self.inEscapedJSON(line, found.text) ?? found
    }

    static func isKey(_ name: UnsafeRawBufferPointer) -> Bool { rank(0..<name.count, in: name) != nil }

    private typealias Found = (text: Range<Int>, member: Range<Int>)

    private static func rank(_ key: Range<Int>, in line: UnsafeRawBufferPointer) -> Int? {
        keys.firstIndex { $0.count == key.count && $0[0] == line[key.lowerBound] && $0.elementsEqual(line[key]) }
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
        var scanner = LogfmtScanner(line)
        while case .pair(let pair) = scanner.next() {
            // A word without a value: this is text.
            guard pair.key.upperBound < line.count, line[pair.key.upperBound] == UInt8(ascii: "=") else { return nil }
            guard !pair.value.isEmpty, let rank = rank(pair.key, in: line), rank <= 1 || line[pair.key.upperBound + 1] == UInt8(ascii: "\"")
            else { continue }
            let quotes = pair.value.lowerBound - pair.key.upperBound - 1
            return (pair.value, pair.key.lowerBound..<pair.value.upperBound + quotes)
        }
        return nil
    }
}
