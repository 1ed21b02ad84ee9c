import LogModel
import LokiAPI

/// An event of PagerDuty's Events API v2, which triggers or resolves one alert, or triggers one for a whole digest.
public enum PagerDutyEvent {
    public static let url = "https://events.pagerduty.com/v2/enqueue"

    /// With these limits, an event stays below PagerDuty's 512 KB even if every character is escaped.
    private static let detailsMax = 30
    private static let detailLengthMax = 1000
    private static let linkBytesMax = 8000

    /// - Parameter isBrief: only the required fields, after PagerDuty has rejected the full event.
    public static func json(
        _ notification: Notification, routingKey: String, tenant: String, externalURL: String, isBrief: Bool
    ) -> [UInt8] {
        let digest = ErrorDigest(notification)
        let notice = (digest?.notices ?? notification.notices)[0]
        let message = ChatMessage(notification, isBrief: isBrief)
        var object = JSONObject()
        object.string("routing_key", routingKey)
        object.string("event_action", notice.isResolved ? "resolve" : "trigger")
        object.string("dedup_key", "sigyn/\(tenant)/\(notice.incidentKey)")
        if notice.isResolved { return object.closed }
        object.object("payload") { payload in
            payload.string("summary", fitted(summary: message.summary(quotes: true)))
            payload.string("source", (["host", "instance", "service_name"].compactMap { notice.labels[$0] }.first ?? "sigyn").cut(to: 60))
            payload.string("severity", "\(AlertSeverity(notice.labels))")
            if isBrief { return }
            payload.string("timestamp", RFC3339.text(notice.startsAt, fractionDigits: 3))
            payload.string("class", notice.name.cut(to: 60))
            payload.object("custom_details") { details in
                details.pairs("labels", shortened(notice.labels.pairs))
                details.pairs("annotations", shortened(notice.annotations))
                details.string("value", GoNumber.general(notice.value))
                if let quote = notice.quote {
                    details.string("headline", quote.text(headlineMax: detailLengthMax))
                    details.string("line", quote.line)
                }
                details.string(digest == nil ? "message" : "errors", message.text(.plain, lengthMax: 32_000))
            }
        }
        if isBrief { return object.closed }
        object.string("client", "Sigyn")
        if externalURL.hasPrefix("http") { object.string("client_url", externalURL) }
        let links = notice.links.filter { $0.url.hasPrefix("http") && $0.url.utf8.count <= linkBytesMax }
        object.objects("links", links) { link, object in
            object.string("href", link.url)
            object.string("text", link.title)
        }
        return object.closed
    }

    /// The maximum is 1,024 characters, which PagerDuty may count in bytes.
    private static func fitted(summary: String) -> String {
        [1000, 500].map(summary.cut).first { $0.utf8.count <= 1024 } ?? summary.cut(to: 250)
    }

    private static func shortened(_ pairs: [Label]) -> [Label] {
        pairs.prefix(detailsMax).map { Label($0.name.cut(to: 100), $0.value.cut(to: detailLengthMax)) }
    }
}
