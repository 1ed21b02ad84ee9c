import LogModel
import LokiAPI

/// Finds the rows of the source that the target lacks, although the two servers may have stored an agent's line differently.
///
/// A stored entry stands for its equal. If the source has none, it stands for one row that differs only as Loki's ingestion makes it
/// differ: more metadata, another JSON spelling of an OTLP body, or a timestamp raised by `increment_duplicate_timestamp`.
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
            let isJSON = entry.line.first == UInt8(ascii: "{") || entry.line.first == UInt8(ascii: "[")
            (labels, line) = (
                entry.labels, (isJSON ? try? JSONValue(parsing: entry.line) : nil).map { Array(canonical($0).utf8) } ?? entry.line
            )
        }
    }

    private let rows: [LogRow]
    private let entries: [Entry]
    private let times: Set<Timestamp>
    private var isStored: [Entry: Bool]
    /// Stored entries without an equal, each with the rows that it may stand for.
    private var similar: [Entry: [Int]] = [:]
    private lazy var byContent = Dictionary(grouping: entries.indices) { Content(entries[$0]) }

    /// - Parameter rows: ascending; all that the source has in their time range.
    init(_ rows: [LogRow]) {
        (self.rows, entries) = (rows, rows.map(Entry.init))
        times = Set(entries.map(\.time))
        isStored = Dictionary(entries.map { ($0, false) }) { first, _ in first }
    }

    var streams: Set<Labels> { Set(entries.map(\.labels)) }

    mutating func add(stored row: LogRow) {
        let entry = Entry(row)
        guard isStored[entry] == nil else {
            isStored[entry] = true
            return
        }
        // Loki leaves the timestamp of the first line as it is.
        guard times.contains(entry.time) else { return }
        let candidates = (byContent[Content(entry)] ?? []).filter { index in
            // Each earlier line of the timestamp may have added a nanosecond.
            (0...Int64(index)).contains(entries[index].time - entry.time) && entry.metadata.isSubset(of: entries[index].metadata)
        }
        if !candidates.isEmpty { similar[entry] = candidates }
    }

    var missing: [LogRow] {
        var isMissing = entries.map { isStored[$0] == false }
        for (_, candidates) in similar.sorted(by: { $0.key.time < $1.key.time }) {
            if let index = candidates.first(where: { isMissing[$0] }) { isMissing[index] = false }
        }
        return rows.indices.filter { isMissing[$0] }.map { rows[$0] }
    }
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
