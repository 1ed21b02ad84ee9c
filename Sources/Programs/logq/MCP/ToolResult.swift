import LineReading
import LogModel
import LogqLines
import Rules

/// The result of a tool: one JSON object of bounded size. Log text only ever stands in its strings, so it cannot pass for a part of it.
/// Secrets in them are masked.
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
    mutating func warn(_ more: [String]) {
        for warning in more where !warnings.contains(warning) { warnings.append(warning) }
    }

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
        return JSONValue.members(all).masked.text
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

    /// Masks every string, apart from cursors.
    fileprivate var masked: JSONValue {
        switch self {
        case .text(let text): .text(TextMask.secrets.masked(text))
        case .array(let elements): .array(elements.map(\.masked))
        case .members(let members):
            .members(members.map { (TextMask.secrets.masked($0.name), ["id", "next"].contains($0.name) ? $0.value : $0.value.masked) })
        case .null, .boolean, .number: self
        }
    }

    /// The name of a label or field, which may be made of a secret.
    static func name(_ name: String, keys: [String] = []) -> JSONValue { shortened(SecretKeyName.masked(name, keys: keys)) }

    /// The value of a label or field, whose name may show that it is a secret.
    static func value(_ value: String, of name: String, to bytesMax: Int = ToolResult.valueBytesMax) -> JSONValue {
        shortened(TextMask.secrets.value(of: Label(name, value)), to: bytesMax)
    }

    /// The text, or its start and how much is missing. A stack trace loses frames instead.
    static func shortened(_ whole: String, to bytesMax: Int = ToolResult.valueBytesMax) -> JSONValue {
        // A secret that is cut could not be found later.
        let text = TextMask.secrets.masked(whole)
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
        let shown = pairs.prefix(pairsMax).map { (name: name($0.name).string ?? "", value: value($0.value, of: $0.name)) }
        return .members(shown + (pairs.count > pairsMax ? [("…", .text("\(pairs.count - pairsMax) more"))] : []))
    }
}
