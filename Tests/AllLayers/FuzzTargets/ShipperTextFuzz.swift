import AlloySyntax
import LineReading
import LogModel
import LogParsing

extension FuzzTarget {
    /// Alloy's configuration syntax: a comment at the end changes nothing.
    static let alloy = FuzzTarget(name: "alloy") { input in
        let text = String(decoding: input, as: UTF8.self)
        guard let file = try? AlloyParser.parse(text) else { return nil }
        return (try? AlloyParser.parse(text + "\n// end")) == file ? nil : "a comment changed the result"
    }

    /// The scanners of application logs: they stay within the line, and agree with the strict parsers on what those accept.
    static let applicationLine = FuzzTarget(name: "application-line") { input in
        input.withUnsafeBytes { line in
            var end = 0
            if let time = WrittenTime(line, at: &end) {
                if end > line.count { return "the timestamp ends after the line" }
                let wall = time.wallTime(notAfter: 1_782_900_000_000_000_000)
                if let strict = RFC3339(line, .go)?.timestamp, let wall, let offset = time.offsetSeconds,
                    wall.saturatingSubtract(offset * .nanosecondsPerSecond) != strict
                {
                    return "the time differs from RFC 3339's"
                }
            }
            var members = JSONMembers(line, 0, line.count)
            var count = 0
            while let member = members.next() {
                if member.value.range.upperBound > line.count { return "a value ends after the line" }
                count += 1
            }
            var fields = JSONFields(line)
            var expected = 0
            while fields.next() != nil { expected += 1 }
            return line.first == UInt8(ascii: "{") && fields.isComplete && count != expected ? "\(count) of \(expected) members" : nil
        }
    }
}
