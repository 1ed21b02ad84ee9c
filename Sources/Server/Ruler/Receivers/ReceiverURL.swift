import LogModel
import LokiAPI

/// The parts of a receiver's URL. All but the scheme and the host are secret.
struct ReceiverURL {
    /// With `://`, or empty.
    let scheme: String
    /// The text before `@`.
    let credentials: String?
    /// With the port.
    let host: String
    /// The path and all that follows it.
    let resource: String

    init(_ url: String) {
        let start = url.firstRange(of: "://")?.upperBound ?? url.startIndex
        let authority = url[start...].prefix { $0 != "/" && $0 != "?" }
        let at = authority.lastIndex(of: "@")
        scheme = String(url[..<start])
        credentials = at.map { String(authority[..<$0]) }
        host = String(at.map { authority[$0...].dropFirst() } ?? authority)
        resource = String(url[authority.endIndex...])
    }

    var withoutCredentials: String { scheme + host + resource }
    var isHTTP: Bool { scheme == "http://" || scheme == "https://" }

    var login: Receiver.Authorization? {
        guard let credentials else { return nil }
        let parts = credentials.split(
            separator: ":", maxSplits: 1, omittingEmptySubsequences: false)
        let password = Self.unescaped(parts.dropFirst().first ?? "")
        return .basic(user: Self.unescaped(parts[0]), password: .text(Secret(password)))
    }

    /// A `%` that begins no escape stands for itself.
    static func unescaped(_ part: Substring) -> String {
        do { return try URLEscape.unescaped(path: part) } catch { return String(part) }
    }
}
