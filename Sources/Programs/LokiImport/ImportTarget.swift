import APIClient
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
    /// The rows of the latest comparison that the target has as further lines of its entries.
    private var joinedLines = 0
    /// Whether the target has had any rows in the time of the source's.
    private var hasFoundRows = false
    private let rate = Rate()

    private final class Rate {
        var bytesPerSecond = 0.0
    }

    public init(_ client: LokiClient) {
        self.client = client
        let report = client.onRetry
        client.onRetry = { [rate] error in
            report(error)
            guard let match = error.message.firstMatch(of: /ingestion rate limit exceeded.*?limit: ([0-9]+) bytes/) else { return }
            rate.bytesPerSecond = (Double(match.1) ?? 0) / 2
        }
    }

    /// Half of the tenant's rate limit, so that live agents keep the rest; 0 until a push has reached it.
    var bytesPerSecond: Double { rate.bytesPerSecond }

    /// - Parameter rows: ascending, with all rows of each of their timestamps.
    /// - Returns: how many different entries they are in the target, and those that the target has rejected.
    mutating func store(_ rows: [LogRow]) throws(CommandFailure) -> (distinct: Int, skips: [Skip]) {
        var seen = Set<LogRow>()
        var skips: [Skip] = []
        let distinct = rows.map(ImportedRow.pushed).filter { seen.insert($0).inserted }
        joinedLines = 0
        var missing = try self.missing(distinct)[...]
        let entryCount = distinct.count - joinedLines
        while !missing.isEmpty {
            var bytes = 0
            let count = missing.prefix { row in
                defer { bytes += row.entry.line.count + row.entry.structuredMetadata.encoded.count }
                return bytes < Self.pushBytes
            }.count
            skips += try push(Array(missing.prefix(count)))
            missing = missing.dropFirst(count)
        }
        return (entryCount, skips)
    }

    private mutating func missing(_ rows: [LogRow]) throws(CommandFailure) -> [LogRow] {
        guard isReadable, let first = rows.first, let last = rows.last else { return rows }
        var matching = RowMatching(rows)
        do throws(LokiClientError) {
            let selectors = Self.selectors(for: Set(rows.map(\.labels)))
            for selector in selectors { try add(selector, in: TimeRange(start: first.entry.time, end: last.entry.time + 1), to: &matching) }
            // The first rows may be the end of a joined entry.
            if hasFoundRows && !matching.missing.isEmpty {
                let before = TimeRange(start: max(0, first.entry.time - JoinedRows.lookBack), end: first.entry.time)
                for selector in selectors where !before.isEmpty { try add(selector + #" |= "\n""#, in: before, to: &matching) }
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
        joinedLines = matching.joined.savedEntries
        return matching.missing
    }

    private mutating func add(_ query: String, in range: TimeRange, to matching: inout RowMatching) throws(LokiClientError) {
        var download = LogDownload(client, query: query, range: range, limit: nil, batch: batch, direction: .forward)
        while let page = try download.next() {
            hasFoundRows = hasFoundRows || !page.isEmpty
            for row in page { matching.add(stored: ImportedRow.pushed(row)) }
        }
    }

    /// Selectors that together match these streams, and few others.
    private static func selectors(for streams: Set<Labels>) -> [String] {
        let keys = streams.map { labels in
            let key = StreamSelector.key(ImportedRow.agentLabels(labels))
            return key.isEmpty ? StreamSelector.key(labels) : key
        }
        return Dictionary(grouping: keys.filter { !$0.isEmpty }) { $0.pairs.map(\.name) }.values.map { StreamSelector.matching($0) }
    }

    /// - Parameter rows: ascending, and not empty.
    /// - Returns: what the target rejects.
    private mutating func push(_ rows: [LogRow]) throws(CommandFailure) -> [Skip] {
        let streams = Dictionary(grouping: rows, by: \.labels).map { labels, rows in
            var stream = StreamBatch(labels: labels)
            for entry in rows.map(\.entry) {
                entry.line.withUnsafeBytes { line in
                    entry.structuredMetadata.encoded.withUnsafeBytes { stream.entries.append(time: entry.time, line: line, metadata: $0) }
                }
            }
            return stream
        }
        do throws(LokiClientError) { try client.push(streams) } catch { return try recover(from: error, rows, streams: streams.count) }
        pushedLines += rows.count
        return []
    }

    /// Pushes what the target accepts of a rejected push, and finds the streams that it does not.
    private mutating func recover(from error: LokiClientError, _ rows: [LogRow], streams: Int) throws(CommandFailure) -> [Skip] {
        let isTooLarge = error.kind == .refused(status: 413)
        if isTooLarge, rows.count > 1 { return try push(Array(rows[..<(rows.count / 2)])) + push(Array(rows[(rows.count / 2)...])) }
        // These two settings would reject nearly everything.
        guard isTooLarge || error.kind == .refused(status: 400), !error.message.contains(/too old|feature is disallowed/) else {
            let advice =
                error.message.contains("too old")
                ? "raise the retention period there, or set limits.reject_old_samples: false during the import" : "fix this"
            throw CommandFailure(sentence: "\(error.message); \(advice), then rerun the command to resume")
        }
        // The valid entries of a push are stored, whatever its status.
        let lacking = try missing(rows)
        pushedLines += rows.count - lacking.count
        if streams > 1, isReadable, !lacking.isEmpty {
            var skips: [Skip] = []
            for stream in Dictionary(grouping: lacking, by: \.labels).values { skips += try push(stream) }
            return skips
        }
        let named = lacking.isEmpty ? rows : lacking
        let range = TimeRange(start: named[0].entry.time, end: named[named.count - 1].entry.time + 1)
        return [Skip(streams: streams > 1 ? "several streams" : named[0].labels.description, range: range, reason: error.message)]
    }
}
