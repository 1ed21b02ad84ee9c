import GoTemplate
import LogModel
import LokiAPI

typealias TemplateFunction = GoTemplate.TemplateFunction

/// Parts of the links in templates and notifications.
extension TemplateFunction {
    /// Escapes a value for a URL's query: a space becomes `+`.
    static func escaped(_ text: String) -> String { String(decoding: GoURL.queryEscaped(Array(text.utf8)), as: UTF8.self) }

    /// A time in links: `2026-12-21T10:05:03Z`
    static func moment(_ time: Timestamp) -> String { TimeText.seconds(time) }
}
