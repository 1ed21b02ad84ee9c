import LineReading
import LogModel
import LogqLines

/// The result of a tool: one JSON object of bounded size. Log text only ever stands in its strings, so it cannot pass for a part of it.
struct ToolResult {
    /// About 6,000 tokens. Notes and single members come on top, each shortened.
    static let rowBytesMax = 20 << 10
    static let valueBytesMax = 200
    private static let memberBytesMax = 2000
    private static let warningsMax = 3

    private var members: [(name: String, value: JSONValue)] = []
    private var omitted: [String] = []
    private var warnings: [String] = []
    private var rowBytes = 0

    mutating func set(_ name: String, _ value: JSONValue) { members.append((name, value)) }

    mutating func set(_ name: String, text: String) { set(name, .shortened(text, to: Self.memberBytesMax)) }

    mutating func omit(_ note: String) { omitted.append(note) }

    /// Adds what the server has said about gaps in the data.
    mutating func warn(_ more: [String]) { warnings += more.filter { !warnings.contains($0) } }

    /// Takes the room for a row, if there is any. The first row always fits, so that paging makes progress.
    mutating func reserve(_ parts: [JSONValue]) -> Bool {
        let bytes = parts.reduce(0) { $0 + $1.text.utf8.count + 1 }
        guard rowBytes == 0 || rowBytes + bytes <= Self.rowBytesMax else { return false }
        rowBytes += bytes
        return true
    }

    /// Adds the first rows, and a note about the others.
    ///
    /// - Parameters:
    ///   - isComplete: false if the server was asked for only one more than the limit.
    ///   - remedy: how to get the others.
    mutating func set(_ name: String, rows: [JSONValue], limit: Int, isComplete: Bool = true, remedy: String) {
        var shown: [JSONValue] = []
        for row in rows.prefix(limit) {
            guard reserve([row]) else { break }
            shown.append(row)
        }
        set(name, .array(shown))
        if shown.count < rows.count { omit("\(isComplete ? "" : "at least ")\(rows.count - shown.count) more \(name): \(remedy)") }
    }

    var text: String {
        var all = members
        var notes = omitted
        if warnings.count > Self.warningsMax { notes.append("\(warnings.count - Self.warningsMax) more warnings") }
        if !warnings.isEmpty { all.append(("warnings", .array(warnings.prefix(Self.warningsMax).map { .shortened($0) }))) }
        if !notes.isEmpty { all.append(("omitted", .array(notes.map { .text($0) }))) }
        return JSONValue.members(all).text
    }
}

extension JSONValue {
    static func count(_ count: Int) -> JSONValue { .number("\(count)") }

    /// A string for what JSON has no number for.
    static func sample(_ value: Double) -> JSONValue {
        guard value.isFinite else { return .text(SampleText.number(value)) }
        // Seven digits of a fraction are enough to reason with.
        return .number(value != value.rounded() && abs(value) < 1e6 ? "\(Float(value))" : SampleText.number(value))
    }

    /// The text, or its start and how much is missing. A stack trace loses frames instead.
    static func shortened(_ text: String, to bytesMax: Int = ToolResult.valueBytesMax) -> JSONValue {
        let bytes = Array(text.utf8)
        if bytes.count <= bytesMax { return .text(text) }
        if EntrySummary(text).exception != nil { return .text(ShortEntry.text(of: text, bytesMax: bytesMax)) }
        var end = bytesMax
        while end > 0 && UTF8.isContinuation(bytes[end]) { end -= 1 }
        return .text(String(decoding: bytes[..<end], as: UTF8.self) + "…[\(bytes.count - end) more bytes]")
    }

    /// An object of the first pairs, with the number of the others under `…`.
    static func pairs(_ pairs: [Label]) -> JSONValue {
        let pairsMax = 16
        let shown = pairs.prefix(pairsMax).map { (name: shortened($0.name).string ?? "", value: shortened($0.value)) }
        return .members(shown + (pairs.count > pairsMax ? [("…", .text("\(pairs.count - pairsMax) more"))] : []))
    }
}
