import LogModel
import LokiAPI

/// A notification for people, within the limits of the service that shows it. Labels, annotations and lines stay text, whatever they hold.
public struct ChatMessage: Sendable {
    /// The alerts that one message names; the others are counted.
    public static let entriesMax = 10
    /// The Unicode scalars of a headline that are shown.
    public static let lineMax = 300

    /// One alert, cut to size and not yet escaped.
    private struct Entry {
        var isResolvedAmongFiring: Bool
        var summary: String
        var period: String?
        var labels: String?
        var line: String?
        var links: [(title: String, url: String)]
    }

    private let notices: [AlertNotice]
    private let isBrief: Bool
    private let digest: ErrorDigest?
    /// For a service that has rejected a long digest.
    public var isCompact = false

    /// - Parameter isBrief: only the name and the state, for a service that has rejected the full message.
    public init(_ notification: Notification, isBrief: Bool = false) {
        let notices = notification.notices
        digest = ErrorDigest(notification)
        (self.notices, self.isBrief) = (
            notices.filter { !$0.isResolved } + notices.filter(\.isResolved), isBrief
        )
    }

    private var firing: Int { notices.count { !$0.isResolved } }

    /// With `group_by`, or for one cause, a message can have the alerts of several rules.
    private var names: [String] {
        var seen: Set<String> = []
        return notices.map(\.name).filter { seen.insert($0).inserted }
    }

    private var name: String { names.joined(separator: ", ") }

    private func title(_ markup: ChatMarkup) -> String {
        let name = markup.bold(name.cut(to: 100))
        let verb = names.count > 1 ? "are" : "is"
        let reason =
            notices.first?.annotation(AlertNotice.reasonAnnotation).map { " (\($0))" } ?? ""
        return firing > 0
            ? "\u{1F525} \(name) \(verb) firing" + (notices.count > 1 ? " (\(firing))" : "")
            : "\u{2705} \(name) \(verb) resolved" + reason
    }

    private var subjectPrefix: String { firing > 0 ? "[FIRING:\(firing)] " : "[RESOLVED] " }

    /// One line, with the summary of a single alert.
    ///
    /// - Parameter quotes: whether a digest's may have a headline.
    func subject(quotes: Bool) -> String {
        if let digest, !isBrief {
            return subjectPrefix
                + ChatMarkup.plain.code(name.cut(to: 60) + ": " + digest.summary(quotes: quotes))
        }
        let summary = notices.count == 1 && !isBrief ? notices[0].summary.map { ": " + $0 } : nil
        return subjectPrefix + ChatMarkup.plain.code((name + (summary ?? "")).cut(to: 150))
    }

    /// How many entries a rendering has, and how many of them have each of the optional parts.
    private struct Layout {
        var count: Int
        /// With their line and all links.
        var detailed: Int
        /// With the link to their lines.
        var linked: Int
        var textMax: Int
        /// For links that are too long for every alert to have one.
        var quotesAll = false
    }

    private func entries(_ layout: Layout) -> [Entry] {
        let isMixed = names.count > 1
        return notices.prefix(layout.count).enumerated().map { number, notice in
            let labels = notice.labelText
            let held = notice.annotation(Alert.heldAnnotation).map { " (held open: \($0))" } ?? ""
            let summary = (isMixed ? notice.name + ": " : "") + notice.summaryOrLabels + held
            let isDetailed = number < layout.detailed
            let isBare = layout.textMax <= 100 && layout.linked > layout.detailed
            return Entry(
                isResolvedAmongFiring: notice.isResolved && firing > 0,
                summary: summary.cut(to: layout.textMax), period: notice.period?.cut(to: 100),
                labels: notice.summary == nil || labels.isEmpty || isBare
                    ? nil : labels.cut(to: layout.textMax),
                line: (isDetailed || layout.quotesAll) && !notice.isResolved
                    ? notice.quote?.text(headlineMax: min(layout.textMax, Self.lineMax)) : nil,
                links: isDetailed
                    ? notice.links : number < layout.linked ? Array(notice.links.prefix(1)) : [])
        }
    }

    /// Returns the most complete rendering that fits. Lines go before the links to them, and those before alerts. The first alert keeps its
    /// details longest.
    private func fitted<Body>(_ render: ([Entry]) -> Body, fits: (Body) -> Bool) -> Body {
        let count = isBrief ? 0 : min(notices.count, Self.entriesMax)
        let counts = stride(from: count, to: 0, by: -1)
        var layouts = counts.map {
            Layout(count: count, detailed: $0, linked: count, textMax: 1000)
        }
        layouts += [(1, 300), (1, 100), (0, 100)].map {
            Layout(count: count, detailed: $0, linked: count, textMax: $1)
        }
        layouts += counts.map {
            Layout(count: count, detailed: $0, linked: 0, textMax: 1000, quotesAll: true)
        }
        layouts += counts.map { Layout(count: count, detailed: $0, linked: 0, textMax: 1000) }
        layouts.append(Layout(count: count, detailed: 1, linked: 0, textMax: 300))
        layouts += counts.map { Layout(count: $0, detailed: 1, linked: 0, textMax: 100) }
        layouts += counts.map { Layout(count: $0, detailed: 0, linked: 0, textMax: 100) }
        for layout in layouts {
            let body = render(entries(layout))
            if fits(body) { return body }
        }
        return render([])
    }

    private func footer(_ shown: Int) -> String? {
        shown > 0 && shown < notices.count ? "\u{2026} and \(notices.count - shown) more" : nil
    }

    /// - Parameter lengthMax: in UTF-8 bytes, which no service's count of characters exceeds.
    func text(_ markup: ChatMarkup, lengthMax: Int) -> String {
        if let digest {
            return digest.fitted(isBrief: isBrief, markup.text(of:)) { $0.utf8.count <= lengthMax }
        }
        return fitted({ text($0, markup) }, fits: { $0.utf8.count <= lengthMax })
    }

    private func text(_ entries: [Entry], _ markup: ChatMarkup) -> String {
        let lines = entries.flatMap { entry in
            let texts = [
                markup.text(entry.summary), entry.period.map(markup.text),
                entry.labels.map(markup.code),
            ].compactMap(\.self)
            let parts = texts + entry.links.map { markup.link(title: $0.title, url: $0.url) }
            return [
                "\u{2022} " + (entry.isResolvedAmongFiring ? "\u{2705} resolved: " : "")
                    + parts.joined(separator: "  ")
            ]
                + [entry.line.map(markup.code)].compactMap(\.self)
        }
        return ([title(markup)] + lines + [footer(entries.count)].compactMap(\.self)).joined(
            separator: "\n")
    }

    /// Many services accept this form. Its limit is the lowest of theirs, Discord's. A digest first
    /// tries the size that none of them truncates.
    public var slack: [UInt8] {
        var object = JSONObject()
        let lengthMax = digest == nil || isCompact ? 2000 : 10_000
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
        func inline(_ span: ErrorDigest.Span) -> JSONValue? {
            switch span {
            case .text(let text): run(text)
            case .bold(let text): run(text, ("weight", .text("Bolder")))
            case .code(let text): run(text, ("fontType", .text("Monospace")))
            case .link(let title, let url): link(title: title, url: url)
            }
        }
        func fits(_ card: [UInt8]) -> Bool { card.count <= 20_000 }
        if let digest {
            return digest.fitted(
                isBrief: isBrief, { rows in Self.card(rows.map { block($0.compactMap(inline)) }) },
                fits: fits)
        }
        return fitted { entries in
            var body = [block([run(title(.plain), ("weight", .text("Bolder")))])]
            for entry in entries {
                let links = entry.links.compactMap(link)
                let summary = run(
                    (entry.isResolvedAmongFiring ? "\u{2705} resolved: " : "") + entry.summary
                        + "  ")
                let details = [entry.period, entry.labels].compactMap(\.self).map {
                    run($0 + "  ", ("isSubtle", .boolean(true)))
                }
                body.append(
                    block(
                        [summary] + details
                            + Array(links.map { [$0] }.joined(separator: [run("  ")]))))
                if let line = entry.line {
                    body.append(block([run(line, ("fontType", .text("Monospace")))]))
                }
            }
            if let footer = footer(entries.count) { body.append(block([run(footer)])) }
            return Self.card(body)
        } fits: {
            fits($0)
        }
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
        let summary = isBrief ? nil : digest.map { ": " + $0.summary(quotes: true) }
        let name = (name + (summary ?? "")).unicodeScalars.prefix(70).map {
            (0x20...0x7E).contains($0.value) ? String($0) : "?"
        }
        .joined()
        var message = JSONObject()
        message.string("default", text(.plain, lengthMax: 32_000))
        message.string("sms", text(.plain, lengthMax: 600))
        return [
            ("Subject", subjectPrefix + name), ("MessageStructure", "json"),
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
