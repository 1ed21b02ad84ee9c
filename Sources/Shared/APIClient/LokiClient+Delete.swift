import HTTPTransport
import LogModel
import LokiAPI
import SigynAPI

/// A request to delete lines, as the server lists it.
public struct DeleteRequest: Equatable, Sendable {
    public var id = ""
    public var query = ""
    /// Seconds since 1970, rounded down.
    public var start = 0
    public var end = 0
    public var created = 0
    /// `received`, `processed`, `50% Complete`
    public var status = ""

    public init() {}

    /// - Throws: ``FormatError`` when the text is no list of requests.
    static func decode(_ body: [UInt8]) throws(FormatError) -> [DeleteRequest] {
        var out: [DeleteRequest] = []
        var reader = JSONReader(body)
        if reader.null() { return out }
        try reader.openArray()
        while try reader.nextElement() { out.append(try DeleteRequest(&reader)) }
        try reader.end()
        return out
    }

    private init(_ reader: inout JSONReader) throws(FormatError) {
        try reader.openObject()
        while let key = try reader.nextKey() {
            switch key {
            case "request_id": id = try reader.string()
            case "query": query = try reader.string()
            case "start_time": start = try Self.seconds(&reader)
            case "end_time": end = try Self.seconds(&reader)
            case "created_at": created = try Self.seconds(&reader)
            case "status": status = try reader.string()
            default: try reader.skip()
            }
        }
    }

    /// Loki writes milliseconds as a fraction.
    private static func seconds(_ reader: inout JSONReader) throws(FormatError) -> Int {
        Int(exactly: try reader.double().rounded(.down)) ?? 0
    }
}

extension LokiClient {
    private static let idHeader = "X-Delete-Request-Id"

    /// Counts the lines that a delete request would erase.
    ///
    /// - Returns: nil if the server lacks the route: it is Loki, or an earlier release.
    public func countDelete(_ query: String, in range: TimeRange) throws(LokiClientError) -> DeleteCount? {
        var total = DeleteCount(end: .min, next: range.start)
        while let start = total.next?.nanoseconds {
            guard let response = try exact("/sigyn/api/v1/delete/count", query, TimeRange(start: start, end: range.end)) else { return nil }
            total.add(try decode(response.body))
            if let next = total.next?.nanoseconds, next <= start {
                throw badAnswer(FormatError(.invalid("the count does not advance"), at: 0))
            }
        }
        return total
    }

    /// Creates a delete request for the lines of a query in a range.
    ///
    /// - Parameter maxInterval: the longest piece that Loki works on at a time, such as `24h`.
    /// - Returns: the id of the request, where the server tells it.
    public func createDelete(_ query: String, in range: TimeRange, maxInterval: String? = nil) throws(LokiClientError) -> String? {
        if let response = try exact("/sigyn/api/v1/delete", query, range) { return response.headers[Self.idHeader] }
        // Loki's route includes its end, and reads a number only if it has ten digits.
        let form: FormValues = [
            "query": query, "start": TimeText.rfc3339(max(0, range.start)), "end": TimeText.rfc3339(range.end.saturatingSubtract(1)),
            "max_interval": maxInterval,
        ]
        return try exchange(.post, "/loki/api/v1/delete?" + form.encoded).headers[Self.idHeader]
    }

    /// Returns nil if the server lacks the route.
    private func exact(_ path: String, _ query: String, _ range: TimeRange) throws(LokiClientError) -> HTTPResponse? {
        let form = FormValues(query, in: range)
        do throws(LokiClientError) {
            return try exchange(.post, path, body: Array(form.encoded.utf8), contentType: "application/x-www-form-urlencoded")
        } catch {
            // Proxies have many ways to reject an unknown route. If the credential is at fault, Loki's route says so too.
            if [401, 403, 404, 405].contains(where: { error.kind == .refused(status: $0) }) { return nil }
            throw error
        }
    }

    public func deleteRequests() throws(LokiClientError) -> [DeleteRequest] {
        let body = try get("/loki/api/v1/delete")
        do { return try DeleteRequest.decode(body) } catch { throw badAnswer(error) }
    }

    /// - Parameter force: also one of which a part is done.
    public func cancelDelete(_ id: String, force: Bool) throws(LokiClientError) {
        let form: FormValues = ["request_id": id, "force": "\(force)"]
        try delete("/loki/api/v1/delete?" + form.encoded)
    }
}
