import LogModel
import LokiAPI

/// Finds the rows of the source that the target lacks, although the two servers may have stored an agent's line differently.
///
/// A stored entry stands for its equal. If the source has none, it stands for one row that differs only as Loki's ingestion makes it
/// differ: more metadata, another mapping of an OTLP record, or a timestamp raised by `increment_duplicate_timestamp`.
struct RowMatching {
    private struct Entry: Hashable {
        let time: Timestamp
        let labels: Labels
        let line: [UInt8]
        let metadata: Set<Label>

        init(_ row: LogRow) {
            (time, labels, line) = (row.entry.time, ImportedRow.agentLabels(row.labels), row.entry.line)
            metadata = ImportedRow.agentMetadata(row)
        }
    }

    private struct Content: Hashable {
        let labels: Labels
        let line: [UInt8]

        init(_ entry: Entry) {
            (labels, line) = (entry.labels, canonicalJSON(entry.line))
        }
    }

    private static let otlpNames: Set = ["scope_name", "severity_number", "observed_timestamp"]

    private let rows: [LogRow]
    private let entries: [Entry]
    private let times: Set<Timestamp>
    private var isStored: [Entry: Bool]
    /// Stored entries without an equal, each with the rows that it may stand for.
    private var similar: [Entry: [Int]] = [:]
    private(set) var joined: JoinedRows
    private lazy var byContent = Dictionary(grouping: entries.indices) { Content(entries[$0]) }

    /// - Parameter rows: ascending; all that the source has in their time range.
    init(_ rows: [LogRow]) {
        (self.rows, entries) = (rows, rows.map(Entry.init))
        times = Set(entries.map(\.time))
        joined = JoinedRows(rows)
        isStored = Dictionary(entries.map { ($0, false) }) { first, _ in first }
    }

    mutating func add(stored row: LogRow) {
        let entry = Entry(row)
        guard isStored[entry] == nil else {
            isStored[entry] = true
            return
        }
        joined.add(stored: row)
        // Loki leaves the timestamp of the first line as it is.
        guard times.contains(entry.time) else { return }
        let (sameContent, metadata) = (byContent[Content(entry)] ?? [], Self.comparable(entry.metadata))
        let candidates = sameContent.filter { index in
            // Each earlier line of the timestamp may have added a nanosecond.
            (0...Int64(index)).contains(entries[index].time - entry.time) && metadata.isSubset(of: Self.comparable(entries[index].metadata))
        }
        if !candidates.isEmpty {
            similar[entry] = candidates
        } else if entry.time % 1_000_000 != 0, metadata.contains(where: { Self.otlpNames.contains($0.name) }) {
            // The servers resolve conflicting OTLP attributes differently. Other values may also mean another line, unless a precise
            // timestamp identifies the record.
            let simultaneous = sameContent.filter { entries[$0].time == entry.time }
            if simultaneous.count == 1, Set(metadata.map(\.name)).isSubset(of: entries[simultaneous[0]].metadata.map(\.name)) {
                similar[entry] = simultaneous
            }
        }
    }

    /// Without OTLP's event name, which Loki discards, and with one spelling of JSON and decimals.
    private static func comparable(_ metadata: Set<Label>) -> Set<Label> {
        Set(
            metadata.filter { $0.name != "event_name" }.map { pair in
                Label(pair.name, String(decoding: canonicalJSON(Array(pair.value.utf8)), as: UTF8.self))
            })
    }

    var missing: [LogRow] {
        var isMissing = entries.indices.map { isStored[entries[$0]] == false && !joined.found.contains($0) }
        for (_, candidates) in similar.sorted(by: { $0.key.time < $1.key.time }) {
            if let index = candidates.first(where: { isMissing[$0] }) { isMissing[index] = false }
        }
        return rows.indices.filter { isMissing[$0] }.map { rows[$0] }
    }
}

/// Returns anything but a JSON object, an array or a number with an exponent unchanged.
private func canonicalJSON(_ text: [UInt8]) -> [UInt8] {
    if text.count < 32, text.contains("e-".utf8) || text.contains("e+".utf8), let number = Double(String(decoding: text, as: UTF8.self)) {
        return Array(GoNumber.plain(number).utf8)
    }
    guard text.first == UInt8(ascii: "{") || text.first == UInt8(ascii: "["), let value = try? JSONValue(parsing: text) else { return text }
    return Array(canonical(value).utf8)
}

/// Equal for equal values, whatever their key order, escapes and number format.
private func canonical(_ value: JSONValue) -> String {
    switch value {
    case .null: "null"
    case .boolean(let flag): "\(flag)"
    case .number(let text): Double(text).flatMap { abs($0) < 9e15 || Int64(text) == nil ? "\($0)" : nil } ?? text
    case .text(let text): GoQuote.quoted(text)
    case .array(let elements): "[" + elements.map(canonical).joined(separator: ",") + "]"
    case .members(let members):
        "{" + members.map { GoQuote.quoted($0.name) + ":" + canonical($0.value) }.sorted().joined(separator: ",") + "}"
    }
}
