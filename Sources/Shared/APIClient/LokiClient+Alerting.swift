import HTTPTransport
import LogModel
import LokiAPI

/// Silences and receivers, which only Sigyn has.
extension LokiClient {
    private static let receiversPath = "/sigyn/api/v1/admin/receivers"

    public func silences() throws(LokiClientError) -> [JSONValue] { try json(get("/sigyn/api/v1/silences"))["silences"]?.array ?? [] }

    /// Returns its id.
    public func addSilence(_ silence: JSONValue) throws(LokiClientError) -> String {
        let response = try json(call(.post, "/sigyn/api/v1/silences", body: Array(silence.text.utf8), contentType: "application/json"))
        guard let id = response["silenceID"]?.string else { throw badAnswer(FormatError(.invalid("no silenceID"), at: 0)) }
        return id
    }

    public func expireSilence(_ id: String) throws(LokiClientError) {
        _ = try call(.delete, "/sigyn/api/v1/silences/" + URLEscape.escaped(id))
    }

    public func receivers() throws(LokiClientError) -> [JSONValue] { try json(get("/sigyn/api/v1/receivers"))["receivers"]?.array ?? [] }

    public func testReceiver(_ name: String) throws(LokiClientError) {
        _ = try call(.post, "/sigyn/api/v1/receivers/\(URLEscape.escaped(name))/test")
    }

    /// Returns the receivers of all tenants, with their settings.
    public func receiverEntries() throws(LokiClientError) -> [JSONValue] { try json(get(Self.receiversPath))["receivers"]?.array ?? [] }

    /// Returns the new entry.
    public func addReceiver(_ name: String, _ entry: JSONValue) throws(LokiClientError) -> JSONValue {
        let path = Self.receiversPath + "/" + URLEscape.escaped(name)
        return try json(call(.post, path, body: Array(entry.text.utf8), contentType: "application/json"))
    }

    /// Returns the changed entry.
    public func changeReceiver(_ name: String, _ patch: JSONValue) throws(LokiClientError) -> JSONValue {
        let path = Self.receiversPath + "/" + URLEscape.escaped(name)
        return try json(call(.put, path, body: Array(patch.text.utf8), contentType: "application/json"))
    }

    public func removeReceiver(_ name: String) throws(LokiClientError) {
        _ = try call(.delete, Self.receiversPath + "/" + URLEscape.escaped(name))
    }

    /// Parses the body of a response.
    public func json(_ body: [UInt8]) throws(LokiClientError) -> JSONValue {
        do { return try JSONValue(parsing: body) } catch { throw badAnswer(error) }
    }
}
