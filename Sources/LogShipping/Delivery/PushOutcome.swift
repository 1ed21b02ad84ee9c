import AWS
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

    init(_ answer: HTTPResponse, batch: Batch, now: Timestamp) {
        let text = String(decoding: answer.body.prefix(16 << 10), as: UTF8.self)
        let reason = "\(answer.status) \(text.prefix(400).split(whereSeparator: \.isNewline).joined(separator: " "))"
        let pause = RetryAfter.seconds(answer.headers["retry-after"], now: now)
        let isPage = Self.isPage(text)
        switch answer.status {
        // Loki says 260 where an operator has blocked ingestion.
        case 200..<260 where !isPage: self = .stored
        case 200..<300:
            self = .later(
                reason: isPage ? "\(answer.status) with a web page: is this the address of a Loki?" : reason, retryAfterSeconds: pause)
        case 300..<400:
            self = .later(
                reason: "\(answer.status) to \(Secret(url: answer.headers["location"] ?? "elsewhere")): write that into `url`",
                retryAfterSeconds: pause)
        case 429: self = .limited(reason: reason, retryAfterSeconds: pause)
        case 413: self = .tooLarge(reason: reason)
        case 400 where !isPage && !Self.isAboutTLS(text), 422 where !isPage:
            self = .rejected(reason: reason, entries: Rejection.entries(text, of: batch))
        default: self = .later(reason: reason, retryAfterSeconds: pause)
        }
    }

    /// Proxies answer with pages; Loki, Sigyn and what speaks their language never do.
    private static func isPage(_ text: String) -> Bool {
        let start = text.drop { $0.isWhitespace }.prefix(14).lowercased()
        return start.hasPrefix("<!doctype") || start.hasPrefix("<html") || start.hasPrefix("<?xml")
    }

    /// `Client sent an HTTP request to an HTTPS server.`
    private static func isAboutTLS(_ text: String) -> Bool {
        let lower = text.prefix(200).lowercased()
        return lower.contains("http request") && lower.contains("https")
    }
}
