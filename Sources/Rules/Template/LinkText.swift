import GoTemplate

/// Parts of the links in templates and notifications.
enum LinkText {
    /// Escapes a value for a URL's query: a space becomes `+`.
    static func escaped(_ text: String) -> String { String(decoding: GoURL.queryEscaped(Array(text.utf8)), as: UTF8.self) }
}
