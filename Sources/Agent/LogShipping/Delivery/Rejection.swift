import LogModel

/// How many lines of a batch a server has rejected, by what it says.
///
///     entry for stream '{…}' has timestamp too old: …                          1
///     3 errors like: entry for stream …; 2 more errors                         5
///     …, user 'fake', total ignored: 2 out of 10 for stream: …                 2
///     entry for stream '{a="b"}' has 20 label names; limit 15                  all of that stream
enum Rejection {
    static let outsideSelectors = " is outside the selectors of credential "

    /// Counts the entries of the streams that a message names; all if it names none of the batch's.
    static func entries(ofStreamsIn message: String, of batch: Batch) -> Int {
        let streams = BatchContent(batch)?.streams.filter { message.contains(String(decoding: $0.labels, as: UTF8.self)) } ?? []
        return streams.isEmpty ? batch.entries : streams.reduce(0) { $0 + $1.entries.count }
    }

    static func entries(_ message: String, of batch: Batch) -> Int {
        var sum: Int64 = 0
        var isKnown = false
        for part in parts(message) {
            guard let count = count(part, batch) else { continue }
            sum = sum.saturatingAdd(Int64(count))
            isKnown = true
        }
        return isKnown ? min(Int(sum), batch.entries) : batch.entries
    }

    /// What `; ` separates, as long as an error begins behind it: labels may hold one, too.
    private static func parts(_ message: String) -> [Substring] {
        var parts: [Substring] = []
        var rest = message[...]
        var from = rest.startIndex
        while let cut = rest[from...].firstRange(of: "; ") {
            let next = rest[cut.upperBound...]
            let digits = next.prefix(while: \.isNumber)
            if !digits.isEmpty, next[digits.endIndex...].hasPrefix(" errors like: ") || next[digits.endIndex...].hasPrefix(" more errors") {
                parts.append(rest[..<cut.lowerBound])
                rest = next
                from = rest.startIndex
            } else {
                from = cut.upperBound
            }
        }
        return parts + [rest]
    }

    private static func count(_ part: Substring, _ batch: Batch) -> Int? {
        let ignored = sum(part, behind: "total ignored: ")
        if let ignored { return ignored }
        let digits = part.prefix(while: \.isNumber)
        let rest = part[digits.endIndex...]
        if rest.hasPrefix(" more errors") { return Int(digits) }
        let isMany = rest.hasPrefix(" errors like: ")
        let text = isMany ? rest.dropFirst(14) : part
        let wordsOfStreams = ["label names; limit", "label name too long", "label value too long", "duplicate label name"]
        if wordsOfStreams.contains(where: { text.contains($0) }) {
            // The labels stand between `stream '` and `' has`.
            guard let start = text.firstRange(of: "stream '"), let end = text[start.upperBound...].firstRange(of: "' has") else {
                return nil
            }
            let labels = Array(text[start.upperBound..<end.lowerBound].utf8)
            return BatchContent(batch)?.streams.reduce(0) { $0 + ($1.labels == labels ? $1.entries.count : 0) } ?? 0
        }
        let wordsOfLines = ["entry for stream", "max entry size", "structured metadata", "entry with timestamp"]
        guard wordsOfLines.contains(where: { text.contains($0) }) else { return nil }
        return isMany ? Int(digits) : 1
    }

    private static func sum(_ text: Substring, behind words: String) -> Int? {
        var sum: Int?
        var rest = text
        while let found = rest.firstRange(of: words) {
            rest = rest[found.upperBound...]
            if let count = Int(rest.prefix { $0.isNumber }) { sum = Int(Int64(sum ?? 0).saturatingAdd(Int64(count))) }
        }
        return sum
    }
}
