import HTTPTransport
import LogModel
import LokiAPI

/// Silences and receivers, which only Sigyn has.
extension LokiClient {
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

    /// Parses the body of a response.
    public func json(_ body: [UInt8]) throws(LokiClientError) -> JSONValue {
        do { return try JSONValue(parsing: body) } catch { throw badAnswer(error) }
    }
}
