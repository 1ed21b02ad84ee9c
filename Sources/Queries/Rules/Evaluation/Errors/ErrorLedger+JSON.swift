import LogModel
import LokiAPI

/// The stored form (docs/format/rules.md#known-errors). What changes most often comes first,
/// because a shared catalog does not write the unchanged end of a group's state again.
extension ErrorLedger {
    var json: [UInt8] {
        let unread = position.unread.map { Row.text([], [$0.start, $0.end]) }
        let rewritten = position.rewritten.map { Row.text([], [$0.start, $0.end]) }
        let erased = sources.sorted { $0.key < $1.key }.flatMap { name, source in
            source.erasedTimes.sorted().map { Row.text([name], [$0]) }
        }
        let days = position.dayBytes.sorted { $0.key > $1.key }.map {
            Row.text([], [$0.key, Int64($0.value)])
        }
        let paced = sources.filter { $1.pace != ErrorPace() || $1.evictedUntil != nil }
        let paces = paced.sorted { $0.key < $1.key }.map { name, source in
            let pace = source.pace
            return Row.text(
                [name], [pace.sentAt, pace.paidAt, pace.waitingSpan, source.evictedUntil])
        }
        let newestFirst = records.sorted { ($1.record.last, $0.id) < ($0.record.last, $1.id) }
        let groups = newestFirst.map { id, record in
            Row.text(
                [id.source, id.variant, record.flags],
                [record.first, record.last, record.resolved, record.surged])
        }

        var object = JSONObject()
        object.int("v", 1)
        object.strings("unread", unread)
        object.strings("rewritten", rewritten)
        object.string("query", position.query)
        object.int("edition", position.edition)
        object.string("erasures", position.erasures)
        // Nodes of 0.8.0 require this member.
        object.int("redacted", 0)
        object.string("redactions", position.redactions)
        object.strings("restores", position.restores.sorted().map { Row.text([], [$0]) })
        object.int("reviewed", Int(position.reviewedAt))
        if let end = position.reviewEnd { object.string("review_end", Row.text([], [end])) }
        object.bool("learning", position.isLearning)
        object.strings("days", days)
        object.strings("sources", paces)
        object.strings("groups", groups)
        object.strings("erased", erased)
        return object.closed
    }

    /// Returns nil for a later version, after which the rule learns the stored errors again.
    ///
    /// - Parameter readAt: the group's last evaluation.
    init?(_ json: JSONValue, readAt: Timestamp) throws(FormatError) {
        guard try json.required("v", \.integer) == 1 else { return nil }
        self.init(position: try ErrorPosition(json, readAt: readAt))
        for element in try json.elements("sources") {
            let row = try Row(element, count: 5)
            let pace = ErrorPace(
                sentAt: try row.number(1), paidAt: try row.number(2), waitingSpan: try row.number(3)
            )
            sources[row.fields[0]] = Source(pace: pace, evictedUntil: try row.optional(4))
        }
        for element in try json.elements("groups") {
            let row = try Row(element, count: 7)
            var record = Record(
                first: try row.number(3), last: try row.number(4),
                resolved: try row.optional(5), surged: try row.optional(6))
            record.flags = row.fields[2]
            self[ErrorID(source: row.fields[0], variant: row.fields[1])] = record
        }
        for element in try json.elements("erased") {
            let row = try Row(element, count: 2)
            sources[row.fields[0], default: Source()].erasedTimes.insert(try row.number(1))
        }
    }
}

extension ErrorPosition {
    fileprivate init(_ json: JSONValue, readAt: Timestamp) throws(FormatError) {
        self.init(readAt: readAt)
        query = try json.required("query", \.string)
        edition = Int(try json.required("edition", \.integer))
        erasures = try json.required("erasures", \.string)
        reviewedAt = try json.required("reviewed", \.integer)
        if let end = json["review_end"] { reviewEnd = try Row(end, count: 1).number(0) }
        isLearning = reviewEnd != nil && json["learning"] == .boolean(true)
        for element in try json.elements("days") {
            let row = try Row(element, count: 2)
            dayBytes[try row.number(0)] = Int(try row.number(1))
        }
        redactions = try json.optional("redactions", \.string) ?? ""
        for element in try json.elements("restores") {
            restores.insert(try Row(element, count: 1).number(0))
        }
        setUnread(try json.ranges("unread"))
        setRewritten(try json.ranges("rewritten"))
    }
}

extension JSONValue {
    fileprivate func ranges(_ name: String) throws(FormatError) -> [TimeRange] {
        try elements(name).map { element throws(FormatError) in
            let row = try Row(element, count: 2)
            return TimeRange(start: try row.number(0), end: try row.number(1))
        }
    }
}

extension ErrorLedger.Record {
    fileprivate var flags: String {
        get { (isRepeated ? "r" : "") + (isUntold ? "u" : "") + (isUnconfirmed ? "?" : "") }
        set {
            isRepeated = newValue.contains("r")
            isUntold = newValue.contains("u")
            isUnconfirmed = newValue.contains("?")
        }
    }
}

/// Fields separated by commas. Numbers are in base 36, and an absent one is empty.
private struct Row {
    private static let invalid = FormatError(.invalid("a row of \"errors\" is invalid"), at: 0)

    let fields: [String]

    static func text(_ words: [String], _ numbers: [Int64?]) -> String {
        let digits = numbers.map { number in number.map { String($0, radix: 36) } ?? "" }
        return (words + digits).joined(separator: ",")
    }

    init(_ json: JSONValue, count: Int) throws(FormatError) {
        let parts = json.string?.split(separator: ",", omittingEmptySubsequences: false) ?? []
        guard parts.count == count else { throw Self.invalid }
        fields = parts.map(String.init)
    }

    func number(_ index: Int) throws(FormatError) -> Int64 {
        guard let number = Int64(fields[index], radix: 36) else { throw Self.invalid }
        return number
    }

    func optional(_ index: Int) throws(FormatError) -> Int64? {
        fields[index].isEmpty ? nil : try number(index)
    }
}
