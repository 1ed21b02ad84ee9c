import LogModel
import LokiAPI
import ServerSupport

/// Pushes rows to the new server, except those that it has from an agent or from an earlier attempt.
public struct ImportTarget {
    private static let pushBytes = 1 << 20

    let client: LokiClient
    /// False once the credential has turned out to allow only pushes.
    public private(set) var isReadable = true
    private var batch = 5000
    public private(set) var pushedLines = 0

    public init(_ client: LokiClient) { self.client = client }

    /// - Parameter rows: ascending, with all rows of each of their timestamps.
    /// - Returns: how many different entries they are.
    mutating func store(_ rows: [LogRow]) throws(CommandFailure) -> Int {
        var seen = Set<LogRow>()
        let distinct = rows.map(ImportedRow.pushed).filter { seen.insert($0).inserted }
        var missing = try self.missing(distinct)[...]
        while !missing.isEmpty {
            var bytes = 0
            let count = missing.prefix { row in
                defer { bytes += row.entry.line.count + row.entry.structuredMetadata.encoded.count }
                return bytes < Self.pushBytes
            }.count
            try push(missing.prefix(count))
            missing = missing.dropFirst(count)
        }
        return distinct.count
    }

    private mutating func missing(_ rows: [LogRow]) throws(CommandFailure) -> [LogRow] {
        guard isReadable, let first = rows.first, let last = rows.last else { return rows }
        var matching = RowMatching(rows)
        do throws(LokiClientError) {
            for selector in Self.selectors(for: matching.streams) {
                let range = TimeRange(start: first.entry.time, end: last.entry.time + 1)
                var download = LogDownload(client, query: selector, range: range, limit: nil, batch: batch, direction: .forward)
                while let page = try download.next() {
                    for row in page { matching.add(stored: ImportedRow.pushed(row)) }
                }
            }
        } catch {
            if let lower = ImportSource.limit(below: batch, after: error) {
                batch = lower
                return try missing(rows)
            }
            guard error.kind == .refused(status: 403) else {
                throw CommandFailure(
                    sentence: "cannot read which lines the target has: \(error.message); lift any query limit that this names during the "
                        + "import, then rerun the command to resume")
            }
            StandardError.print("warning: without the read permission, lines that agents have also sent may be doubled: \(error.message)")
            isReadable = false
            return rows
        }
        return matching.missing
    }

    /// Selectors that together match these streams, and few others.
    private static func selectors(for streams: Set<Labels>) -> [String] {
        Dictionary(grouping: streams) { $0.pairs.map(\.name) }.map { names, streams in
            let matchers = names.map { name in
                let pattern = Set(streams.compactMap { $0[name] }).sorted().map(ImportedRow.regex).joined(separator: "|")
                return name + "=~" + GoQuote.quoted(pattern.utf8.count > 4096 ? "(?s).+" : pattern)
            }
            return "{" + matchers.joined(separator: ",") + "}"
        }
    }

    private mutating func push(_ rows: ArraySlice<LogRow>) throws(CommandFailure) {
        let streams = Dictionary(grouping: rows, by: \.labels).map { labels, rows in
            var stream = StreamBatch(labels: labels)
            for entry in rows.map(\.entry) {
                entry.line.withUnsafeBytes { line in
                    entry.structuredMetadata.encoded.withUnsafeBytes { stream.entries.append(time: entry.time, line: line, metadata: $0) }
                }
            }
            return stream
        }
        do throws(LokiClientError) { try client.push(streams) } catch {
            let advice = error.message.contains("too old") ? "set limits.reject_old_samples: false there during the import" : "fix this"
            throw CommandFailure(sentence: "\(error.message); \(advice), then rerun the command to resume")
        }
        pushedLines += rows.count
    }
}
