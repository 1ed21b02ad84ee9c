import HTTPTransport
import LogModel

extension LokiClient {
    public enum AccountChange {
        case post(JSONValue)
        case put(JSONValue)
        case remove
    }

    /// Changes a user, token or password.
    ///
    /// - Parameter path: below `/sigyn/api/v1/`.
    public func changeAccount(_ path: String, _ change: AccountChange) throws(LokiClientError)
        -> JSONValue
    {
        let (method, body): (HTTPRequest.Method, String) =
            switch change {
            case .post(let json): (.post, json.text)
            case .put(let json): (.put, json.text)
            case .remove: (.delete, "")
            }
        let response = try call(
            method, "/sigyn/api/v1/" + path, body: Array(body.utf8), contentType: "application/json"
        )
        return response.isEmpty ? .null : try json(response)
    }
}
