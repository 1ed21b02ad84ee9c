import APIClient
import LogModel
import LokiAPI
import SigynAPI

extension ServerOptions {
    /// Gets a response, and prints its warnings.
    func get<Response: APIResponse>(_ path: String, _ form: FormValues = [:]) throws -> Response {
        let client = try client()
        defer { warn(client.listingWarnings) }
        return try client.decode(client.listing(path, form))
    }
}

extension LokiClient {
    /// Returns nil if the server rejects the call with one of the statuses, as Loki does Sigyn's own routes.
    func decode<Response: APIResponse>(unless statuses: [Int], _ call: @autoclosure () throws -> [UInt8]) throws -> Response? {
        do { return try decode(call()) as Response } catch let error as LokiClientError {
            if statuses.contains(where: { error.kind == .refused(status: $0) }) { return nil }
            throw error
        }
    }

    /// Returns nil if the server lacks the route, or the user the permission.
    func getIfAllowed<Response: APIResponse>(_ path: String) throws -> Response? { try decode(unless: [403, 404], get(path)) }
}

extension JSONValue {
    /// The body of a request.
    var bytes: [UInt8] { Array(text.utf8) }
}
