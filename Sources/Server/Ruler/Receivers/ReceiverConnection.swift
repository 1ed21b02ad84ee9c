import AWS
import BuildInfo
import Delivery
import HTTPTransport
import LogModel
import LokiAPI
import Rules
import Synchronization

/// A POST to a receiver, or an e-mail.
struct ReceiverRequest: Sendable {
    var tenant: String
    var body: [UInt8]
    var headers = [HTTPHeader("Content-Type", "application/json")]
    /// Appended to the receiver's address.
    var path = ""
}

/// What came of a ``ReceiverRequest``.
public struct ReceiverResponse: Sendable {
    public var kind: ResponseClass
    /// 0: there was no response.
    var status = 0
    /// For the operator; it has no secrets.
    public var reason = ""
    var retryAfterSeconds: Double?
}

/// Makes single attempts to send to one receiver, with the secrets that its files have at that moment. Calls block.
final class ReceiverConnection: Sendable {
    private let receiver: Receiver
    private let client: Mutex<HTTPClient>
    private let signer: RequestSigner?
    private let tls: TLSOptions

    init(_ receiver: Receiver) {
        self.receiver = receiver
        if case .signatureV4(let service, let region, let profile) = receiver.authorization {
            signer = RequestSigner(service: service, region: region, credentials: .standard(profile: profile))
            tls = SharedSettings().tls(receiver.tls)
        } else {
            (signer, tls) = (nil, receiver.tls)
        }
        client = Mutex(HTTPClient(connectionsMax: 2, tls: tls))
    }

    @Sendable func post(_ request: ReceiverRequest) -> ReceiverResponse {
        do {
            if case .mail(let mail, let requiresTLS) = receiver.kind { return try submit(request.body, mail, requiresTLS: requiresTLS) }
            let send = { [client = client.withLock { $0 }] (request: HTTPRequest) in try client.send(request, bodyMax: 1 << 20) }
            let request = try http(request)
            return classify(try signer?.send(request, with: send) ?? send(request))
        } catch {
            // libcurl caches the authorities that it has loaded.
            if (error as? HTTPFailure)?.kind == .untrusted { client.withLock { $0 = HTTPClient(connectionsMax: 2, tls: tls) } }
            return ReceiverResponse(kind: .failed, reason: receiver.masking("\(error)"))
        }
    }

    private func submit(_ body: [UInt8], _ mail: MailMessage, requiresTLS: Bool) throws(ConfigError) -> ReceiverResponse {
        var submission = SMTPSubmission(
            url: try receiver.url.read(), sender: mail.from.text, recipients: mail.to.map(\.text), message: body)
        submission.requiresTLS = requiresTLS
        if case .basic(let user, let password) = receiver.authorization { submission.login = (user, Secret(try password.read())) }
        do throws(SMTPSubmission.Failure) { try submission.send(tls: tls, timeoutSeconds: receiver.timeoutSeconds) } catch {
            let reason = receiver.masking(error.reason)
            return ReceiverResponse(kind: error.isAboutContent ? .rejected : .failed, status: error.code, reason: reason)
        }
        return ReceiverResponse(kind: .accepted)
    }

    func http(_ request: ReceiverRequest) throws(ConfigError) -> HTTPRequest {
        let parts = ReceiverURL(try receiver.url.read())
        var (url, headers) = (parts.withoutCredentials, request.headers + receiver.headers)
        switch receiver.authorization ?? parts.login {
        case .basic(let user, let password):
            headers += [HTTPHeader(line: LokiAPI.Authorization.basic(username: user, password: try password.read()))].compactMap(\.self)
        case .bearer(let token): headers.append(HTTPHeader("Authorization", "Bearer " + (try token.read())))
        case .signatureV4, nil: break
        }
        for header in [HTTPHeader("X-Scope-OrgID", request.tenant), HTTPHeader("User-Agent", "sigyn/" + SigynVersion.number)]
        where !headers.contains(where: { $0.name.lowercased() == header.name.lowercased() }) {
            headers.append(header)
        }
        if url.hasSuffix("/") && !request.path.isEmpty { url.removeLast() }
        let usesGET = if case .heartbeat(_, true) = receiver.kind { true } else { false }
        var http = HTTPRequest(
            usesGET ? .get : .post, url + request.path, headers: headers, body: usesGET ? [] : request.body,
            timeoutSeconds: receiver.timeoutSeconds)
        http.connectTimeoutSeconds = min(receiver.timeoutSeconds, 5)
        return http
    }

    private func classify(_ http: HTTPResponse) -> ReceiverResponse {
        let body = String(decoding: http.body.prefix(2000), as: UTF8.self)
        var response = ReceiverResponse(kind: ResponseClass(status: http.status, body: body), status: http.status)
        switch receiver.kind {
        // Unlike the file's `form`, its kind names the service. A web page is then a channel's address, or a login.
        case .chat(let form) where receiver.isStored && form != .json:
            if response.kind == .accepted && body.hasPrefix("{\"ok\":false") { response.kind = .failed }
            if http.status == 200 && ResponseClass.isPage(body) {
                response.reason = "the URL leads to a web page: expected an incoming webhook"
                return response
            }
        case .chat, .webhook, .heartbeat: response.kind = ResponseClass(status: http.status, body: body, mayReturnPages: true)
        // SNS returns 400 for throttling, expired credentials and errors of KMS, too.
        case .sns: response.kind = body.contains("<MessageId>") ? .accepted : body.contains("InvalidParameter") ? .rejected : .failed
        case .alertmanager, .remoteWrite, .pagerDuty, .mail: break
        }
        let text = receiver.masking(body).split(whereSeparator: \.isWhitespace).joined(separator: " ").cut(to: 300)
        response.reason = Secret.redactingURLs(in: "HTTP \(http.status)" + (text.isEmpty ? "" : ": " + text))
        response.retryAfterSeconds = RetryAfter.seconds(http.headers["retry-after"])
        return response
    }
}
