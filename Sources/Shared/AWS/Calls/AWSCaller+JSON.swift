import HTTPTransport
import LogModel

/// Calls of the services that speak JSON.
extension AWSCaller {
    /// - Parameters:
    ///   - target: `AmazonSQS.SendMessage`
    ///   - version: of the protocol: `1.0`, `1.1`.
    ///   - place: for messages: the queue, the log group.
    func perform(
        _ target: String, _ version: String, on place: String, at endpoint: Endpoint, _ members: [(name: String, value: JSONValue)],
        timeoutSeconds: Double? = nil, onResponse: (HTTPResponse) -> Void = { _ in }
    ) throws(AWSError) -> JSONValue {
        let what = "\(target.split(separator: ".").last ?? "") \(place)"
        var call = Call(what: what, method: .post, endpoint: endpoint, region: options.region, path: "/")
        call.headers = [HTTPHeader("Content-Type", "application/x-amz-json-\(version)"), HTTPHeader("X-Amz-Target", target)]
        call.body = Array(JSONValue.members(members).text.utf8)
        call.timeoutSeconds = timeoutSeconds
        let answer = try send(call, bodyMax: 32 << 20)
        onResponse(answer)
        if answer.body.isEmpty { return .members([]) }
        do { return try JSONValue(parsing: answer.body) } catch { throw AWSError(.badAnswer, "\(what): \(error)") }
    }
}
