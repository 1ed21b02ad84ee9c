import Glibc
import LogqLines
import LokiAPI

/// The headers that settings ask for.
enum ServerHeaders {
    static func lines(_ settings: ServerSettings.Source) throws(CommandFailure) -> [String] {
        var lines: [String] = []
        if let authorization = try authorization(settings) { lines.append(renamed(authorization, settings)) }
        if let tags = settings["query-tags"]?.text { lines.append("X-Query-Tags: " + tags) }
        if try ServerSettings.bool("nocache", settings) { lines.append("Cache-Control: no-cache") }
        return lines
    }

    /// Proxies that keep Authorization for themselves are given another header.
    static func renamed(_ authorization: String, _ settings: ServerSettings.Source) -> String {
        (settings["auth-header"]?.text ?? "Authorization") + authorization.drop(while: { $0 != ":" })
    }

    private static func authorization(_ settings: ServerSettings.Source) throws(CommandFailure) -> String? {
        let given = ["username", "bearer-token", "bearer-token-file"].compactMap { settings[$0] }
        guard given.count <= 1 else {
            throw CommandFailure(sentence: "\(given.map(\.place).joined(separator: ", ")) are mutually exclusive")
        }
        if let username = settings["username"] {
            return Authorization.basic(username: username.text, password: settings["password"]?.text ?? "")
        }
        if let token = settings["bearer-token"] { return Authorization.bearer(token.text) }
        guard let path = settings["bearer-token-file"]?.text else { return nil }
        guard let text = TextInput.file(path) else {
            throw CommandFailure(sentence: "cannot read the token file \(path): \(String(cString: strerror(errno)))")
        }
        let words = text.split(whereSeparator: \.isWhitespace)
        guard words.count == 1 else { throw CommandFailure(sentence: "the token file \(path) must contain only the token") }
        return Authorization.bearer(String(words[0]))
    }
}
