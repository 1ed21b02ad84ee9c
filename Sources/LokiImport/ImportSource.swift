import Delivery
import LogModel
import LokiAPI
import ServerSupport

/// Reads from the old server, and adapts the size of its requests to that server's limits.
public struct ImportSource {
    public static let day = 86_400 * Timestamp.nanosecondsPerSecond
    /// About ten minutes: the restart of either server does not end an import.
    public static let retries = RetryPolicy(attemptsMax: 32, baseSeconds: 0.5, capSeconds: 30)
    /// By default Loki fails responses above 4 MiB, and only after its timeout.
    private static let responseBytes = 1 << 20
    private static let batchBytesMax = 32 << 20
    private static let spanMin = Timestamp.nanosecondsPerSecond

    let client: LokiClient
    /// The lines and the nanoseconds of the next request.
    private var limit: Int
    private var span = day
    /// The nanoseconds that are expected to have fewer lines than `limit`.
    private var pageSpan = day
    /// Lowered by a failure, and raised slowly: the lines that caused it may still be ahead.
    private var limitSafe = Int.max
    /// What the server has turned out to allow.
    private var limitMax: Int
    private var spanMax = 30 * day

    /// - Parameter client: without retries of its own.
    public init(_ client: LokiClient, batch: Int) { (self.client, limit, limitMax) = (client, min(batch, 100), batch) }

    /// Sends a request for the beginning of a range, smaller after each failure that its size may have caused.
    ///
    /// - Returns: also the part of the range that the response covers.
    private mutating func request<T>(
        _ range: TimeRange, _ send: (LokiClient, TimeRange, _ limit: Int) throws(LokiClientError) -> T
    ) throws(CommandFailure) -> (T, TimeRange) {
        var failures = 0
        while true {
            let part = TimeRange(start: range.start, end: min(range.end, range.start.saturatingAdd(span)))
            do { return (try send(client, part, limit), part) } catch {
                // Whole seconds, so that the range of a count stays exact.
                let half = max(Self.spanMin, (part.end - part.start) / 2 / Self.spanMin * Self.spanMin)
                let isRejected = [.refused(status: 400), .refused(status: 413), .refused(status: 422)].contains(error.kind)
                if let lower = Self.limit(below: limit, after: error) {
                    (limit, limitMax) = (lower, lower)
                    continue
                }
                if isRejected, error.message.contains(/limit|too many|too large|exceed|maximum/), part.end - part.start > half {
                    (span, spanMax) = (half, half)
                    continue
                }
                failures += 1
                guard error.isTransient, Self.retries.allowsRetry(afterFailures: failures) else {
                    throw CommandFailure(
                        sentence: error.message + "\(error.isTransient ? ";" : "; fix this, then") rerun the command to resume")
                }
                let mayBeTooLarge = error.kind != .unreachable && error.kind != .refused(status: 429)
                if mayBeTooLarge { (limit, limitSafe, span) = (max(1, limit / 4), max(1, limit / 4), half) }
                StandardError.print("\(error.message); retrying\(mayBeTooLarge ? " with a smaller request" : "")")
                OwnThread.sleep(seconds: Self.retries.pauseSeconds(afterFailures: failures, random: .random(in: 0..<1)))
            }
        }
    }

    /// The entry limit to try next, if a server has rejected this one.
    static func limit(below limit: Int, after error: LokiClientError) -> Int? {
        guard limit > 1, !error.isTransient, error.message.contains("max entries limit") else { return nil }
        return max(1, min(limit - 1, error.message.firstMatch(of: /> ([0-9]+)\)/).flatMap { Int($0.1) } ?? limit / 2))
    }

    private mutating func widen() { span = min(spanMax, span * 2) }

    public mutating func labelNames(in range: TimeRange) throws(CommandFailure) -> [String] {
        var (names, rest) = (Set<String>(), range)
        while !rest.isEmpty {
            let (found, part) = try request(rest) { (client, part, _) throws(LokiClientError) in
                try client.labels(start: part.start, end: part.end)
            }
            names.formUnion(found)
            rest.start = part.end
            widen()
        }
        return names.filter { !ImportedRow.internalLabels.contains($0) }
    }

    /// - Parameter range: it begins and ends one nanosecond after a whole millisecond, as the range of a metric query does.
    mutating func count(_ selector: String, in range: TimeRange) throws(CommandFailure) -> Int {
        var (total, rest) = (0.0, range)
        while !rest.isEmpty {
            let (answer, part) = try request(rest) { (client, part, _) throws(LokiClientError) in
                try client.query("sum(count_over_time(\(selector)[\((part.end - part.start) / 1_000_000)ms]))", time: part.end - 1)
            }
            guard case .vector(let samples) = try complete(answer) else {
                throw CommandFailure(sentence: "\(client.address) returned no count")
            }
            total += samples.reduce(0) { $0 + $1.value }
            rest.start = part.end
            widen()
        }
        guard let count = Int(exactly: total) else { throw CommandFailure(sentence: "\(client.address) returned the count \(total)") }
        return count
    }

    /// Returns all rows of the beginning of a range, and where that ends.
    ///
    /// Lines that Loki has moved apart by nanoseconds can only be matched together, so a batch does not end among them.
    mutating func next(_ selector: String, in range: TimeRange) throws(CommandFailure) -> (rows: [LogRow], end: Timestamp) {
        var (rows, end) = try nextPage(selector, in: range)
        var addedBytes = 0
        while end < range.end, end % 1_000_000 != 0 || rows.last?.entry.time == end - 1, addedBytes < Self.batchBytesMax {
            let more = try nextPage(selector, in: TimeRange(start: end, end: min(range.end, end - end % 1_000_000 + 1_000_000)))
            rows += more.rows
            (end, addedBytes) = (more.end, addedBytes + Self.bytes(of: more.rows))
        }
        return (rows, end)
    }

    private static func bytes(of rows: [LogRow]) -> Int {
        rows.reduce(0) { $0 + $1.entry.line.count + $1.labels.encoded.count + $1.entry.structuredMetadata.encoded.count }
    }

    /// A response that reaches its limit only sizes the next request: Loki's may lack rows that are earlier than its last one.
    private mutating func nextPage(_ selector: String, in range: TimeRange) throws(CommandFailure) -> (rows: [LogRow], end: Timestamp) {
        func rounded(_ time: Timestamp) -> Timestamp { time - time % 1_000_000 > range.start ? time - time % 1_000_000 : time }
        var end = min(range.end, rounded(range.start.saturatingAdd(pageSpan)))
        while true {
            let (rows, part, isFull) = try page(selector, TimeRange(start: range.start, end: end))
            guard isFull else {
                widen()
                let occupied = Double(part.end - (rows.first?.entry.time ?? part.start))
                let fitting = min(16 * Double(max(pageSpan, part.end - part.start)), 0.7 * occupied * Double(limit) / Double(rows.count))
                if !rows.isEmpty || 2 * (part.end - part.start) >= pageSpan { pageSpan = Int64(max(1e6, min(Double(spanMax), fitting))) }
                return (rows, part.end)
            }
            end = rounded(rows[min(rows.count, limit) * 3 / 4].entry.time)
            if end == range.start { return (try all(selector, at: end), end + 1) }
        }
    }

    private mutating func page(_ query: String, _ range: TimeRange) throws(CommandFailure) -> (rows: [LogRow], TimeRange, isFull: Bool) {
        let (answer, part) = try request(range) { (client, part, limit) throws(LokiClientError) in
            try client.queryRange(query, start: part.start, end: part.end, limit: limit, direction: .forward, categorizeLabels: true)
        }
        guard case .streams(let streams) = try complete(answer) else {
            throw CommandFailure(sentence: "\(client.address) returned no lines")
        }
        let rows = LogRow.sorted(streams, .forward)
        guard rows.allSatisfy({ part.contains($0.entry.time) }) else {
            throw CommandFailure(sentence: "\(client.address) returned lines outside the requested range")
        }
        let isFull = rows.count >= limit
        if !rows.isEmpty {
            limitSafe = min(limitSafe, 1 << 40) * 51 / 50 + 1
            limit = min(limitMax, max(2, min(limitSafe, 4 * limit, Self.responseBytes * rows.count / max(1, Self.bytes(of: rows)))))
        }
        return (rows, part, isFull)
    }

    private func complete(_ answer: QueryAnswer) throws(CommandFailure) -> QueryResult {
        if let warning = answer.warnings.first { throw CommandFailure(sentence: "\(client.address) returned a partial result: \(warning)") }
        return answer.result
    }

    /// The rows of one timestamp: a full page is divided by a filter and its negation, until every part fits.
    private mutating func all(_ selector: String, at time: Timestamp) throws(CommandFailure) -> [LogRow] {
        var (pending, all) = ([(query: selector, depth: 0)], [LogRow]())
        while let (query, depth) = pending.popLast() {
            let asked = limit
            let (rows, _, isFull) = try page(query, TimeRange(start: time, end: time + 1))
            if !isFull {
                all += rows
            } else if limit > asked {
                pending.append((query, depth))
            } else if depth < 500, let filter = RowDivider.filters(for: rows) {
                pending += [(query + filter.negated, depth + 1), (query + filter.matching, depth + 1)]
            } else if asked < limitMax {
                limit = min(limitMax, 2 * asked)
                pending.append((query, depth))
            } else {
                throw CommandFailure(
                    sentence:
                        "more than \(asked) equal lines have the timestamp \(time): raise --batch, and max_entries_limit_per_query of "
                        + "\(client.address), then rerun the command to resume")
            }
        }
        return all
    }
}
