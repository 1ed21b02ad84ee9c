import HTTPTransport
import LogModel
import LokiAPI

/// The lines of a log query, batch by batch: by Sigyn's cursor, and from a server without it by ``BatchedDownload``.
public struct LogDownload {
    /// How a result can be fetched in parts without changing it.
    public enum Paging: Sendable {
        case byTime
        /// The query depends on its whole range, as `distinct` does.
        case byCursor
        /// Its lines are not in the order of time, so they come in one response.
        case none
    }

    public private(set) var warnings: [String] = []
    /// What the server has read for it, and how long that took.
    public private(set) var bytes = 0
    public private(set) var seconds = 0.0
    public private(set) var requests = 0
    /// A search that fails first returns what it has found. The caller must then read on until nil.
    public var keepsPartialResults = false

    private let client: LokiClient
    private let query: String
    private let range: TimeRange
    private let direction: Direction
    private let batch: Int
    private let paging: Paging
    private var left: Int
    private var cursor: EntryCursor?
    private var fallback: BatchedDownload?
    /// What has ended the search after the rows that were returned last.
    private var failure: LokiClientError?

    /// - Parameters:
    ///   - limit: nil for every line.
    ///   - cursor: where to begin; only for a row that has an ID, so that the server is Sigyn.
    public init(
        _ client: LokiClient, query: String, range: TimeRange, limit: Int?, batch: Int, direction: Direction,
        after cursor: EntryCursor? = nil, paging: Paging = .byTime
    ) {
        (self.client, self.query, self.range, self.direction) = (client, query, range, direction)
        (self.batch, left, self.cursor) = (paging == .none ? .max : batch, limit ?? .max, cursor)
        self.paging = paging
    }

    /// Nil: there are no more. Metadata and parsed labels are apart from those of the stream.
    public mutating func next() throws(LokiClientError) -> [LogRow]? {
        if let failure { throw failure }
        guard left > 0 else { return nil }
        if fallback == nil && client.hasExport {
            do { return try nextByCursor() } catch {
                // Proxies have many ways to reject an unknown route.
                guard cursor == nil, !error.isTransient, paging == .byTime || left < .max else { throw error }
            }
        }
        if paging != .byTime { return try allAtOnce() }
        var download =
            fallback
            ?? BatchedDownload(start: range.start, end: range.end, limit: left == .max ? nil : left, batch: batch, direction: direction)
        let request: BatchedDownload.Request?
        do { request = try download.next() } catch {
            let time = TimeText.rfc3339(error.time)
            throw LokiClientError(
                .badAnswer, "\(error.batch) lines or more share the timestamp \(time), so the rest cannot be reached: raise --batch")
        }
        guard let request else { return nil }
        let answer = try client.queryRange(
            query, start: request.start, end: request.end, limit: request.limit, direction: direction, categorizeLabels: true)
        guard case .streams(let streams) = answer.result else { throw Self.notLines }
        client.hasExport = false
        add(answer.warnings, bytes: answer.bytesProcessed ?? 0, seconds: answer.seconds ?? 0)
        defer { fallback = download }
        return download.received(streams)
    }

    private mutating func allAtOnce() throws(LokiClientError) -> [LogRow] {
        let answer = try client.queryRange(
            query, start: range.start, end: range.end, limit: left, direction: direction, categorizeLabels: true)
        guard case .streams(let streams) = answer.result else { throw Self.notLines }
        add(answer.warnings, bytes: answer.bytesProcessed ?? 0, seconds: answer.seconds ?? 0)
        left = 0
        return answer.isSorted ? LogRow.inOrder(streams) : LogRow.sorted(streams, direction)
    }

    private static let notLines = LokiClientError(.badAnswer, "expected log lines, but the query returns numbers")

    private mutating func nextByCursor() throws(LokiClientError) -> [LogRow] {
        var form = FormValues(query, in: range, ["direction": direction.rawValue])
        if min(left, batch) < .max { form.append("limit", "\(min(left, batch))") }
        if keepsPartialResults { form.append("progress", "true") }
        if let cursor { form.append("cursor", cursor.description) }
        let body = try client.post("/sigyn/api/v1/export", form)
        let response: ExportResponse
        do { response = try ExportResponse.decode(body) } catch { throw client.badAnswer(error) }
        add(response.status.warnings, bytes: response.status.bytes, seconds: response.status.seconds)
        (cursor, left) = (response.status.next, response.status.next == nil ? 0 : left - response.rows.count)
        guard let error = response.failure else { return response.rows }
        guard keepsPartialResults, let searched = response.status.searched else {
            throw LokiClientError(.refused(status: error.status), error.message)
        }
        // After an overload, the next request continues at the cursor.
        if cursor != nil && [429, 503].contains(error.status) { return response.rows }
        let reach = (direction == .forward ? "up to " : "back to ") + TimeText.rfc3339(searched)
        failure = LokiClientError(.refused(status: error.status), "the result is partial, searched only \(reach): \(error.message)")
        return response.rows
    }

    private mutating func add(_ more: [String], bytes: Int, seconds: Double) {
        for warning in more where !warnings.contains(warning) { warnings.append(warning) }
        (self.bytes, self.seconds, requests) = (self.bytes &+ bytes, self.seconds + seconds, requests + 1)
    }
}
