/// A password, token or URL that must not be printed. Interpolation, `dump` and reflection show only the redacted form; ``revealed`` is for the
/// code that sends it.
public struct Secret: Hashable, Sendable, CustomStringConvertible, CustomDebugStringConvertible, CustomReflectable {
    public static let mask = "********"

    public let revealed: String
    public let description: String

    /// Hides all of the text.
    public init(_ text: String) { (revealed, description) = (text, text.isEmpty ? "" : Self.mask) }

    /// Hides the credentials and the query of a URL, and shows where it leads.
    ///
    /// - Parameter isWebhook: the path is a secret, too.
    public init(url: String, isWebhook: Bool = false) {
        revealed = url
        guard let scheme = url.firstRange(of: "://"), url[..<scheme.lowerBound].allSatisfy(\.isLetter) else {
            description = url.isEmpty || !isWebhook && !url.contains(where: { $0 == "@" || $0 == "?" }) ? url : Self.mask
            return
        }
        var (shown, rest) = (String(url[..<scheme.upperBound]), url[scheme.upperBound...])
        // The last `@` anywhere: a password may contain an unescaped `/` or `?`. Before it, only a user name with a password is shown.
        if let at = rest.lastIndex(of: "@") {
            let user = rest[..<at].prefix { $0 != ":" }
            let hasPath = rest[..<at].contains { $0 == "/" || $0 == "?" }
            if hasPath && (isWebhook || rest[..<at].contains("?")) {
                description = shown + Self.mask
                return
            }
            shown += (user.endIndex < at && !user.contains("/") ? user + ":" : "") + Self.mask + "@"
            rest = rest[rest.index(after: at)...]
        }
        let visible = rest.prefix { $0 != "?" && $0 != "#" && !(isWebhook && $0 == "/") }
        let hidden = rest[visible.endIndex...]
        description = shown + visible + (hidden.count > 1 ? hidden.prefix(1) + Self.mask : hidden)
    }

    /// `message` without the credentials and queries of the URLs in it, for errors that quote their input.
    public static func redactingURLs(in message: String) -> String {
        var (redacted, rest) = ("", message[...])
        while let separator = rest.firstRange(of: "://") {
            let end = rest[separator.upperBound...].firstIndex { $0.isWhitespace || "`'\"".contains($0) } ?? rest.endIndex
            redacted += rest[..<separator.lowerBound] + Secret(url: String(rest[separator.lowerBound..<end])).description
            rest = rest[end...]
        }
        return redacted + rest
    }

    public var isEmpty: Bool { revealed.isEmpty }
    public var debugDescription: String { description }
    public var customMirror: Mirror { Mirror(self, children: []) }
}
