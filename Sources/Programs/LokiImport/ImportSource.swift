import APIClient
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
    /// Loki's largest default lines, 256 KiB each, that fit into one of its 4 MiB internal messages.
    static let safeBatch = 15
    /// The timeout of a larger page, while the source responds in a third of it.
    public static let shortTimeoutSeconds = 10.0
    private static let millisecond: Int64 = 1_000_000
    private static let batchBytesMax = 32 << 20
    private static let spanMin = Timestamp.nanosecondsPerSecond

    /// All rows from the start of a range up to `end`.
    struct Batch {
        var rows: [LogRow]
        var end: Timestamp
        var skips: [Skip] = []
    }

    /// Loki has lost a chunk of the requested streams before `end`, or finds it corrupt.
    struct Damage: Error, CustomStringConvertible {
        let end: Timestamp
        let description: String
    }

    let client: LokiClient
    private let impatientClient: LokiClient?
    private var wasSlow = false
    private(set) var lastError: LokiClientError?
    /// The lines and the nanoseconds of the next request.
    private(set) var limit: Int
    private var span = day
    /// The nanoseconds that are expected to have fewer lines than `limit`.
    private var pageSpan = day
    /// Lowered by a failure, and raised slowly: the lines that caused it may still be ahead.
    private var limitSafe = Int.max
    /// What the server has turned out to allow.
    private var limitMax: Int
    private var spanMax = 30 * day

    /// - Parameters:
    ///   - client: without retries of its own.
    ///   - impatientClient: the same with ``shortTimeoutSeconds``.
    public init(_ client: LokiClient, impatientClient: LokiClient? = nil, batch: Int) {
        (self.client, self.impatientClient) = (client, impatientClient)
        (limit, limitMax) = (min(batch, Self.safeBatch), batch)
    }

    /// Sends a request for the beginning of a range, smaller after each failure that its size may have caused.
    ///
    /// - Parameter isOptional: gives up after a few such failures, and rather than divide the range into many requests.
    /// - Returns: also the part of the range that the response covers.
    private mutating func request<T>(
        _ range: TimeRange, isOptional: Bool = false, _ send: (LokiClient, TimeRange, _ limit: Int) throws(LokiClientError) -> T
    ) throws -> (T, TimeRange) {
        var (failures, shrinks) = (0, 0)
        while true {
            let part = TimeRange(start: range.start, end: min(range.end, range.start.saturatingAdd(span)))
            do { return (try send(client, part, limit), part) } catch {
                lastError = error
                if error.message.contains(/NoSuchKey|chunk.*(not found|no such file)|(invalid|decod\w+) chunk/) {
                    throw Damage(end: part.end, description: error.message)
                }
                // Whole seconds, so that the range of a count stays exact.
                let half = max(Self.spanMin, (part.end - part.start) / 2 / Self.spanMin * Self.spanMin)
                let isRejected = [.refused(status: 400), .refused(status: 413), .refused(status: 422)].contains(error.kind)
                if let lower = Self.limit(below: limit, after: error) {
                    (limit, limitMax) = (lower, lower)
                    continue
                }
                let canShrink = part.end - part.start > half && (!isOptional || half > Self.day / 100)
                if isRejected, canShrink, error.message.contains(/limit|too many|too large|exceed|maximum/) {
                    (span, spanMax) = (half, half)
                    continue
                }
                let mayBeTooLarge = error.kind != .unreachable && error.kind != .refused(status: 429)
                failures += 1
                shrinks += mayBeTooLarge ? 1 : 0
                guard error.isTransient, Self.retries.allowsRetry(afterFailures: failures), !isOptional || shrinks <= 3 else {
                    let advice = "\(error.isTransient ? ";" : "; fix this, then") rerun the command to resume"
                    throw CommandFailure(sentence: error.message + (isOptional ? "" : advice))
                }
                if mayBeTooLarge {
                    // A second timeout would cost more than small pages do.
                    let isTimeout = error.kind == .timedOut || error.kind == .refused(status: 504)
                    limit = max(1, isTimeout && limit > Self.safeBatch ? Self.safeBatch : limit / 4)
                    (limitSafe, span) = (limit, half)
                }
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

    public mutating func labelNames(in range: TimeRange) throws -> [String] {
        var (names, rest) = (Set<String>(), range)
        while !rest.isEmpty {
            let (found, part) = try request(rest) { (client, part, _) throws(LokiClientError) in
                try client.labels(start: Self.listed(part).start, end: Self.listed(part).end)
            }
            names.formUnion(found)
            rest.start = part.end
            widen()
        }
        return names.filter { !ImportedRow.internalLabels.contains($0) }
    }

    mutating func streams(in range: TimeRange) throws -> Set<Labels> {
        var (streams, rest) = (Set<Labels>(), range)
        while !rest.isEmpty {
            let (found, part) = try request(rest, isOptional: true) { (client, part, _) throws(LokiClientError) in
                try client.series([], start: Self.listed(part).start, end: Self.listed(part).end)
            }
            streams.formUnion(found)
            rest.start = part.end
            if found.reduce(0, { $0 + $1.encoded.count }) < Self.responseBytes { widen() }
        }
        return streams
    }

    /// - Parameter range: it begins and ends one nanosecond after a whole millisecond, as the range of a metric query does.
    mutating func count(in range: TimeRange) throws -> Int {
        var total = 0
        for selector in StreamSelector.partition(by: ImportProgress.ordered(try labelNames(in: range))) {
            // A metric query fails at a line whose own metadata has this name.
            total += try count(selector + " | drop __error__", in: range)
        }
        return total
    }

    private mutating func count(_ selector: String, in range: TimeRange) throws -> Int {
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
    mutating func next(_ selector: String, in range: TimeRange) throws -> Batch {
        var batch = try nextPage(selector, in: range)
        var addedBytes = 0
        while batch.end < range.end, batch.end % Self.millisecond != 0 || batch.rows.last?.entry.time == batch.end - 1,
            addedBytes < Self.batchBytesMax
        {
            let end = min(range.end, Self.rounded(batch.end) + Self.millisecond)
            let more = try nextPage(selector, in: TimeRange(start: batch.end, end: end))
            batch.rows += more.rows
            batch.skips += more.skips
            batch.end = more.end
            addedBytes += Self.bytes(of: more.rows)
        }
        return batch
    }

    /// The rows of a range, or of as much of it as the source allows; nil if they do not fit into one response.
    mutating func onePage(_ selector: String, in range: TimeRange) throws -> Batch? {
        let (rows, part, isFull) = try page(selector, TimeRange(start: Self.lookback(range.start), end: range.end))
        if isFull { return nil }
        widen()
        return Batch(rows: rows.filter { $0.entry.time >= range.start }, end: part.end)
    }

    private static func rounded(_ time: Timestamp) -> Timestamp { time - time % millisecond }

    /// Where a query for the lines from `time` must start: Loki omits a flushed chunk that ends in the millisecond of a query's start.
    private static func lookback(_ time: Timestamp) -> Timestamp { max(0, rounded(time) - 1) }

    /// The range of a listing, in whole milliseconds: Loki rounds its end down, and fails if it starts a nanosecond before midnight.
    private static func listed(_ range: TimeRange) -> TimeRange {
        TimeRange(start: rounded(lookback(range.start)), end: rounded(range.end + millisecond - 1))
    }

    private static func bytes(of rows: [LogRow]) -> Int {
        rows.reduce(0) { $0 + $1.entry.line.count + $1.labels.encoded.count + $1.entry.structuredMetadata.encoded.count }
    }

    /// A response that reaches its limit only sizes the next request: Loki's may lack rows that are earlier than its last one.
    private mutating func nextPage(_ selector: String, in range: TimeRange) throws -> Batch {
        var end = min(range.end, Self.rounded(range.start.saturatingAdd(pageSpan)))
        while true {
            let (found, part, isFull) = try page(selector, TimeRange(start: Self.lookback(range.start), end: end))
            guard isFull else {
                widen()
                let rows = found.filter { $0.entry.time >= range.start }
                let occupied = Double(part.end - (rows.first?.entry.time ?? part.start))
                let fitting = min(16 * Double(max(pageSpan, part.end - part.start)), 0.7 * occupied * Double(limit) / Double(rows.count))
                if !rows.isEmpty || 2 * (part.end - part.start) >= pageSpan { pageSpan = Int64(max(1e6, min(Double(spanMax), fitting))) }
                return Batch(rows: rows, end: part.end)
            }
            end = Self.rounded(found[min(found.count, limit) * 3 / 4].entry.time)
            if end <= range.start {
                return try all(
                    selector, in: TimeRange(start: range.start, end: min(range.end, Self.rounded(range.start) + Self.millisecond)))
            }
        }
    }

    private mutating func page(_ query: String, _ range: TimeRange) throws -> (rows: [LogRow], TimeRange, isFull: Bool) {
        let impatient = wasSlow ? nil : impatientClient
        var began = ContinuousClock.now
        let (answer, part) = try request(range) { (client, part, limit) throws(LokiClientError) in
            began = .now
            return try (limit > Self.safeBatch ? impatient ?? client : client).queryRange(
                query, start: part.start, end: part.end, limit: limit, direction: .forward, categorizeLabels: true)
        }
        wasSlow = began.duration(to: .now) > .seconds(Self.shortTimeoutSeconds / 3)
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

    /// The rows of one millisecond: a full page is divided by a filter and its negation, until every part fits.
    private mutating func all(_ selector: String, in range: TimeRange) throws -> Batch {
        var batch = Batch(rows: [], end: range.end)
        var pending = [(query: selector, range: TimeRange(start: Self.lookback(range.start), end: range.end), depth: 0)]
        while let (query, part, depth) = pending.popLast() {
            if part.end <= range.start { continue }
            let asked = limit
            let (rows, _, isFull) = try page(query, part)
            if !isFull {
                batch.rows += rows
            } else if limit > asked {
                pending.append((query, part, depth))
            } else if depth < 500, let filter = RowDivider.filters(for: rows) {
                pending += [(query + filter.negated, part, depth + 1), (query + filter.matching, part, depth + 1)]
            } else if asked < limitMax {
                limit = min(limitMax, 2 * asked)
                pending.append((query, part, depth))
            } else if part.end - part.start > 1 {
                // Only their timestamps differ. The later part has no lookback, so the comparison must confirm it.
                let middle = max(part.start + 1, rows[rows.count - 1].entry.time)
                pending.append((query, TimeRange(start: middle, end: part.end), depth))
                pending.append((query, TimeRange(start: part.start, end: middle), depth))
            } else {
                batch.rows += rows
                let reason =
                    "more than \(asked) equal lines have the timestamp \(part.start): raise --batch, and max_entries_limit_per_query of "
                    + "\(client.address)"
                batch.skips.append(Skip(streams: rows[0].labels.description, range: part, reason: reason))
            }
        }
        batch.rows = batch.rows.filter { $0.entry.time >= range.start }.sorted { $0.entry.time < $1.entry.time }
        return batch
    }
}
