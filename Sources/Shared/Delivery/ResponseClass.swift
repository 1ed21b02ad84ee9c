/// What an HTTP response means for the message that was sent.
public enum ResponseClass: Equatable, Sendable {
    case accepted
    /// A 5xx, or what an operator can fix: credentials, a wrong address, a proxy in between.
    case failed
    /// 429
    case limited
    /// The receiver itself objects to the content.
    case rejected
    /// 413
    case tooLarge

    /// - Parameter mayReturnPages: the receiver may be any web application. Otherwise a web page comes from a proxy or a login.
    public init(status: Int, body: String, mayReturnPages: Bool = false) {
        let isForeign = !mayReturnPages && Self.isPage(body)
        switch status {
        // Loki says 260 where an operator has blocked ingestion.
        case 200..<260 where !isForeign: self = .accepted
        case 429: self = .limited
        case 413: self = .tooLarge
        case 400 where !isForeign && !Self.isAboutTLS(body), 422 where !isForeign: self = .rejected
        default: self = .failed
        }
    }

    public static func isPage(_ body: String) -> Bool {
        let start = body.drop { $0.isWhitespace }.prefix(14).lowercased()
        return start.hasPrefix("<!doctype") || start.hasPrefix("<html") || start.hasPrefix("<?xml")
    }

    /// `Client sent an HTTP request to an HTTPS server.`
    private static func isAboutTLS(_ body: String) -> Bool {
        let lower = body.prefix(200).lowercased()
        return lower.contains("http request") && lower.contains("https")
    }
}
