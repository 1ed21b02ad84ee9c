import GoTemplate
import LogModel

/// The body of a webhook, as a Go template over the fields of Alertmanager's notification templates.
///
/// The result of every action is escaped for the content type, so a log line cannot change the body's structure.
public struct WebhookTemplate: Equatable, Sendable {
    private enum Syntax {
        case json, form, xml, plain

        init?(contentType: String) {
            let type = contentType.lowercased().prefix { $0 != ";" && $0 != " " }
            switch type {
            case _ where type.hasSuffix("/json") || type.hasSuffix("+json"): self = .json
            case _ where type.hasSuffix("/xml") || type.hasSuffix("+xml") || type == "text/html": self = .xml
            case "application/x-www-form-urlencoded": self = .form
            case "text/plain": self = .plain
            default: return nil
            }
        }

        func escaped(_ bytes: [UInt8]) -> [UInt8] {
            let text = String(decoding: bytes, as: UTF8.self)
            switch self {
            case .json:
                var quoted: [UInt8] = []
                JSONText.append(string: text, to: &quoted)
                return Array(quoted.dropFirst().dropLast())
            case .form: return PercentEncoding.encode(bytes: bytes, spaceIsPlus: true)
            case .xml:
                let scalars = ChatMarkup.plain.code(text).unicodeScalars
                return Array(scalars.map { "<>&\"'".unicodeScalars.contains($0) ? "&#\($0.value);" : String($0) }.joined().utf8)
            case .plain: return Array(ChatMarkup.plain.code(text).utf8)
            }
        }
    }

    /// The maximum number of changed alerts in one request.
    public static let alertsMax = 100

    private static let functions: [String: TemplateFunction] = [
        "raw": TemplateFunction([.any]) { values, _ throws(TemplateFunction.Failure) in values[0] },
        "slack": markup(.slack), "markdown": markup(.markdown),
    ]

    private static func markup(_ markup: ChatMarkup) -> TemplateFunction {
        .map { Array(markup.text(String(decoding: $0, as: UTF8.self)).utf8) }
    }

    public let contentType: String
    public let text: String
    private let syntax: Syntax
    private let template: Template

    public static func == (a: Self, b: Self) -> Bool { a.text == b.text && a.contentType == b.contentType }

    /// Also renders one and two alerts, firing and resolved, so that errors appear before an alert depends on the template.
    public init(parsing text: String, contentType: String) throws(TemplateMistake) {
        guard let syntax = Syntax(contentType: contentType), contentType.utf8.allSatisfy({ (0x20...0x7E).contains($0) }) else {
            throw TemplateMistake(message: "expected a content_type of JSON, XML, HTML, a form or text/plain")
        }
        var dialect = TemplateDialect(TemplateDialect.promtail.functions, AlertFunctions.numbers, Self.functions)
        dialect.functions["now"] = nil
        dialect.escaping = TemplateDialect.Escaping(exempt: syntax == .json ? ["raw", "toJson", "toRawJson"] : ["raw"]) {
            syntax.escaped($0)
        }
        do throws(TemplateSyntaxError) { template = try Template(parsing: text, name: "body", dialect: dialect) } catch {
            throw TemplateMistake(message: error.message)
        }
        (self.text, self.contentType, self.syntax) = (text, contentType, syntax)
        for isResolved in [false, true] {
            var notice = AlertNotice(
                labels: Labels([Label("alertname", "Example")]), annotations: [Label("summary", "an example")], value: 1, startsAt: 0,
                endsAt: 0, isResolved: isResolved)
            notice.quote = isResolved ? nil : Quote("a \"line\"")
            for notices in [[notice], [notice, notice]] {
                _ = try body(Notification(receivers: [], notices: notices), receiver: "example", tenant: "example", externalURL: "")
            }
        }
    }

    /// - Parameter isBrief: without lines and annotations, after the receiver has rejected the full body.
    public func body(
        _ notification: Notification, receiver: String, tenant: String, externalURL: String, isBrief: Bool = false
    ) throws(TemplateMistake) -> [UInt8] {
        var all = notification.notices + notification.context
        for place in all.indices where isBrief { (all[place].quote, all[place].cause, all[place].annotations) = (nil, nil, []) }
        let message = ChatMessage(notification, isBrief: isBrief)
        let data = Self.record([
            "Receiver": .string(receiver), "Tenant": .string(tenant), "ExternalURL": .string(externalURL),
            "Status": .string(all.allSatisfy(\.isResolved) ? "resolved" : "firing"),
            "Title": .string(message.subject(quotes: false)), "Text": .string(message.text(.plain, lengthMax: 4000)),
            "GroupLabels": .labelSet(notification.shownGroupLabels),
            "CommonLabels": .labelSet(Labels(all.common(\.labels.pairs))),
            "CommonAnnotations": .labelSet(Labels(all.common(\.annotations))),
            "Alerts": .list(TemplateList(all.map { Self.value(of: $0, at: notification.sentAt) })),
        ])
        let body: [UInt8]
        do throws(TemplateExecutionError) { body = try template.execute(data: data) } catch {
            throw TemplateMistake(message: error.details)
        }
        do throws(FormatError) { if syntax == .json { _ = try JSONValue(parsing: body) } } catch {
            let remedy = all.count > 1 ? "separate the items of a range with commas" : "put each action in quotes, or end it with toJson"
            throw TemplateMistake(message: "expected a template that produces JSON: " + remedy)
        }
        return body
    }

    private static func value(of notice: AlertNotice, at now: Timestamp) -> TemplateValue {
        record([
            "Status": .string(notice.isResolved ? "resolved" : "firing"), "Fingerprint": .string(notice.webhookFingerprint),
            "Labels": .labelSet(notice.labels), "Annotations": .labelSet(Labels(notice.annotations)),
            "StartsAt": .string(RFC3339.text(notice.startsAt)), "EndsAt": .string(notice.isResolved ? RFC3339.text(notice.endsAt) : ""),
            "GeneratorURL": .string(notice.link), "SilenceURL": .string(notice.silenceURL),
            "Value": .string(GoNumber.general(notice.value)), "Line": .string(notice.quote?.line ?? ""),
            "Headline": .string(notice.quote?.text() ?? ""), "Event": .string(notice.event?.kind.rawValue ?? ""),
            "Message": .string(notice.event == nil ? notice.message(at: now) : ""),
        ])
    }

    private static func record(_ fields: KeyValuePairs<String, TemplateValue>) -> TemplateValue {
        .record(typeName: "notification", fields: fields.map { (name: Array($0.key.utf8), value: $0.value) })
    }
}
