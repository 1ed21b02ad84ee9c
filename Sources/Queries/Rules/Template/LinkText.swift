import LogModel

/// Parts of the links in templates and notifications.
enum LinkText {
    /// Escapes a value for a URL's query: a space becomes `+`.
    static func escaped(_ text: String) -> String { PercentEncoding.encode(text, spaceIsPlus: true) }
}
