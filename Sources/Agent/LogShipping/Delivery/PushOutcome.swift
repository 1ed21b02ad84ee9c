import AWS
import Delivery
import HTTPTransport
import LogModel

/// What became of one attempt to push a batch.
enum PushOutcome: Equatable {
    case stored
    /// The network, 5xx, and what somebody must mend: credentials, a wrong address, a proxy in between. The same batch is tried again.
    case later(reason: String, retryAfterSeconds: Double?)
    /// 429: the server has had enough of these streams or of this tenant; others may go on.
    case limited(reason: String, retryAfterSeconds: Double?)
    /// 400 of a server that speaks of lines: sending them again would not help. It has stored what it did not reject.
    case rejected(reason: String, entries: Int)
    /// 413: halves may fit.
    case tooLarge(reason: String)

    /// An exhausted quota resets at midnight, but an operator can raise it at any time.
    static let quotaRetrySeconds = 60.0

    init(_ answer: HTTPResponse, batch: Batch, now: Timestamp) {
        let text = String(decoding: answer.body.prefix(16 << 10), as: UTF8.self)
        let reason = "\(answer.status) \(text.prefix(400).split(whereSeparator: \.isNewline).joined(separator: " "))"
        let pause = RetryAfter.seconds(answer.headers["retry-after"], now: now)
        switch (ResponseClass(status: answer.status, body: text), answer.status) {
        case (.accepted, _): self = .stored
        case (.limited, _) where answer.headers["x-sigyn-quota"] != nil:
            self = .limited(reason: reason, retryAfterSeconds: min(pause ?? .infinity, Self.quotaRetrySeconds))
        case (.limited, _): self = .limited(reason: reason, retryAfterSeconds: pause)
        case (.tooLarge, _): self = .tooLarge(reason: reason)
        case (.rejected, _): self = .rejected(reason: reason, entries: Rejection.entries(text, of: batch))
        case (.failed, 200..<300) where ResponseClass.isPage(text):
            self = .later(reason: "\(answer.status) with a web page: check that `url` is a Loki push endpoint", retryAfterSeconds: pause)
        case (.failed, 300..<400):
            self = .later(
                reason: "\(answer.status) redirect to \(Secret(url: answer.headers["location"] ?? "elsewhere")): set `url` to it",
                retryAfterSeconds: pause)
        // The other streams are stored, and a retry would block them.
        case (.failed, 403) where text.contains(Rejection.outsideSelectors):
            self = .rejected(reason: reason, entries: Rejection.entries(ofStreamsIn: text, of: batch))
        case (.failed, 401), (.failed, 403):
            self = .later(reason: reason + "; check the target's credentials and tenant", retryAfterSeconds: pause)
        case (.failed, 404), (.failed, 405):
            self = .later(reason: reason + "; expected the path /loki/api/v1/push", retryAfterSeconds: pause)
        case (.failed, _): self = .later(reason: reason, retryAfterSeconds: pause)
        }
    }
}
