import HTTPTransport
import LogModel
import LokiAPI

/// Blocking requests to an identity provider, bounded in time and size.
struct ProviderConnection: Sendable {
    private static let timeoutSeconds = 5.0
    private static let bodyMax = 1 << 20

    private let client: HTTPClient

    init(caFile: String = "", connectionsMax: Int) {
        client = HTTPClient(connectionsMax: connectionsMax, tls: TLSOptions(caFile: caFile.isEmpty ? nil : caFile))
    }

    /// Returns the response, whatever its status.
    func send(_ request: HTTPRequest) throws(ProviderError) -> HTTPResponse {
        var request = request
        request.timeoutSeconds = Self.timeoutSeconds
        request.turnTimeoutSeconds = Self.timeoutSeconds
        request.headers += [HTTPHeader("Accept", "application/json, */*"), HTTPHeader("User-Agent", "sigyn")]
        do { return try client.send(request, bodyMax: Self.bodyMax) } catch {
            throw ProviderError(description: "cannot reach \(Secret(url: request.url)): \(error)")
        }
    }

    func getJSON(_ url: String) throws(ProviderError) -> JSONValue {
        let response = try send(HTTPRequest(.get, url))
        guard response.isSuccess else { throw Self.unexpected(response, from: url) }
        return try Self.json(response, from: url)
    }

    /// Returns nil if the provider rejects the token.
    func getJSON(_ url: String, bearer token: Secret) throws(ProviderError) -> JSONValue? {
        let response = try send(HTTPRequest(.get, url, headers: [HTTPHeader("Authorization", "Bearer " + token.revealed)]))
        if Self.isRejection(response) { return nil }
        guard response.isSuccess else { throw Self.unexpected(response, from: url) }
        return try Self.json(response, from: url)
    }

    /// Posts a form to an OAuth endpoint. An empty response is `null`.
    func post(_ url: String, _ form: FormValues, authorization: Secret?) throws(ProviderError) -> JSONValue {
        var headers = [HTTPHeader("Content-Type", "application/x-www-form-urlencoded")]
        if let authorization { headers.append(HTTPHeader("Authorization", authorization.revealed)) }
        let response = try send(HTTPRequest(.post, url, headers: headers, body: Array(form.encoded.utf8)))
        if response.isSuccess { return response.body.isEmpty ? .null : try Self.json(response, from: url) }
        guard Self.isRejection(response), case .success(let body) = Result(catching: { try JSONValue(parsing: response.body) }),
            let code = body["error"]?.string
        else { throw Self.unexpected(response, from: url) }
        let cause = [code, body["error_description"]?.string].compactMap(\.self).joined(separator: ": ")
        throw ProviderError(description: "the identity provider rejected the request: \(quoted: cause)", code: code)
    }

    static func unexpected(_ response: HTTPResponse, from url: String) -> ProviderError {
        ProviderError(description: "\(Secret(url: url)) returned \(response.status)")
    }

    private static func isRejection(_ response: HTTPResponse) -> Bool { (400..<500).contains(response.status) && response.status != 429 }

    private static func json(_ response: HTTPResponse, from url: String) throws(ProviderError) -> JSONValue {
        do { return try JSONValue(parsing: response.body) } catch {
            throw ProviderError(description: "\(Secret(url: url)) did not return JSON")
        }
    }
}
