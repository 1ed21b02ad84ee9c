import LogModel
import LokiAPI

/// A notification for people, within the limits of the service that shows it. Labels, annotations and lines stay text, whatever they hold.
public struct ChatMessage: Sendable {
    /// The alerts that one message names; the others are counted.
    public static let entriesMax = 10
    /// The Unicode scalars of a headline that are shown.
    public static let lineMax = 300

    private let alerts: AlertText
    private let isBrief: Bool
    private let digest: ErrorDigest?
    /// For a service that has rejected a long digest.
    public var isCompact = false

    /// - Parameter isBrief: only the name and the state, for a service that has rejected the full
    ///   message.
    public init(_ notification: Notification, isBrief: Bool = false) {
        alerts = AlertText(
            notification.notices, at: notification.sentAt, listLink: notification.inboxLink)
        digest = ErrorDigest(notification)
        self.isBrief = isBrief
    }

    /// One line.
    ///
    /// - Parameter quotes: whether it may have text of lines.
    func summary(quotes: Bool) -> String {
        let summary = digest?.summary(quotes: quotes) ?? alerts.summary(quotes: quotes)
        return ChatMarkup.plain.code(isBrief ? alerts.name : alerts.name + ": " + summary)
    }

    /// - Parameter quotes: whether a digest's may have a headline.
    func subject(quotes: Bool) -> String {
        let state = alerts.firingCount > 0 ? "[FIRING:\(alerts.firingCount)] " : "[RESOLVED] "
        if digest != nil { return state + summary(quotes: quotes) }
        return state + summary(quotes: false).cut(to: 200)
    }

    private func fitted<Body>(_ render: ([MessageRow]) -> Body, fits: (Body) -> Bool) -> Body {
        digest?.fitted(isBrief: isBrief, render, fits: fits)
            ?? alerts.fitted(isBrief: isBrief, render, fits: fits)
    }

    /// - Parameter lengthMax: in UTF-8 bytes, which no service's count of characters exceeds.
    func text(_ markup: ChatMarkup, lengthMax: Int) -> String {
        fitted(markup.text(of:)) { $0.utf8.count <= lengthMax }
    }

    /// Many services accept this form. Its limit is the lowest of theirs, Discord's. A digest first
    /// tries Slack's, above which Slack splits a post without regard to its markup.
    public var slack: [UInt8] {
        var object = JSONObject()
        let lengthMax = digest == nil || isCompact ? 2000 : 4000
        object.string("text", text(.slack, lengthMax: lengthMax))
        object.bool("unfurl_links", false)
        object.bool("unfurl_media", false)
        return object.closed
    }

    public var discord: [UInt8] {
        var object = JSONObject()
        object.string("content", text(.markdown, lengthMax: 2000))
        object.object("allowed_mentions") { $0.strings("parse", []) }
        // SUPPRESS_EMBEDS
        object.int("flags", 4)
        return object.closed
    }

    public var mattermost: [UInt8] {
        var object = JSONObject()
        object.string("text", text(.markdown, lengthMax: 4000))
        return object.closed
    }

    /// An Adaptive Card for a Teams workflow, whose limit is 28 KB. A `TextRun`, unlike a `TextBlock`, has no Markdown.
    public var teams: [UInt8] {
        func run(_ text: String, _ more: (name: String, value: JSONValue)...) -> JSONValue {
            .members([("type", .text("TextRun")), ("text", .text(ChatMarkup.inert(text)))] + more)
        }
        func block(_ runs: [JSONValue]) -> JSONValue {
            .members([("type", .text("RichTextBlock")), ("inlines", .array(runs))])
        }
        func link(title: String, url: String) -> JSONValue? {
            // The action needs an absolute address.
            guard url.hasPrefix("http") else { return nil }
            return run(
                title,
                (
                    "selectAction",
                    .members([("type", .text("Action.OpenUrl")), ("url", .text(url))])
                ))
        }
        func inline(_ span: MessageSpan) -> JSONValue? {
            switch span {
            case .literal(let text), .text(let text): run(text)
            case .bold(let text): run(text, ("weight", .text("Bolder")))
            case .code(let text): run(text, ("fontType", .text("Monospace")))
            case .link(let title, let url): link(title: title, url: url)
            }
        }
        func card(_ rows: [MessageRow]) -> [UInt8] {
            Self.card(rows.map { $0.compactMap(inline) }.filter { !$0.isEmpty }.map(block))
        }
        return fitted(card) { $0.count <= 20_000 }
    }

    private static func card(_ body: [JSONValue]) -> [UInt8] {
        let card = JSONValue.members([
            ("$schema", .text("http://adaptivecards.io/schemas/adaptive-card.json")),
            ("type", .text("AdaptiveCard")),
            ("version", .text("1.2")), ("body", .array(body)),
            ("msteams", .members([("width", .text("Full"))])),
        ])
        let attachment = JSONValue.members([
            ("contentType", .text("application/vnd.microsoft.card.adaptive")), ("content", card),
        ])
        return Array(
            JSONValue.members([("type", .text("message")), ("attachments", .array([attachment]))])
                .text.utf8)
    }

    /// The parameters of SNS's `Publish`. A subject is less than 100 characters of printable ASCII, and an SMS at most 1,600 bytes.
    public var sns: [(name: String, value: String)] {
        let scalars = subject(quotes: true).replacing("\u{B5}", with: "u").unicodeScalars.prefix(99)
        let subject = scalars.map { (0x20...0x7E).contains($0.value) ? String($0) : "?" }.joined()
        var message = JSONObject()
        message.string("default", text(.plain, lengthMax: 32_000))
        message.string("sms", text(.plain, lengthMax: 600))
        return [
            ("Subject", subject), ("MessageStructure", "json"),
            ("Message", String(decoding: message.closed, as: UTF8.self)),
        ]
    }
}

extension String {
    /// By Unicode scalars: one character may have any number of them.
    public func cut(to count: Int) -> String {
        unicodeScalars.dropFirst(count).isEmpty
            ? self : String(String.UnicodeScalarView(unicodeScalars.prefix(count))) + "\u{2026}"
    }
}
