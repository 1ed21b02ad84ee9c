import LogModel
import LokiAPI

/// Version 4 of Alertmanager's webhook, grouped by `alertname` or `group_by`, with the additions in docs/reference/receivers.md.
public enum WebhookBody {
    public static func json(_ notification: Notification, tenant: String, externalURL: String) -> [UInt8] {
        let all = notification.notices + notification.context
        let group = notification.shownGroupLabels.pairs
        var object = JSONObject()
        object.string("version", "4")
        object.string("groupKey", "{}:{" + group.map { "\($0.name)=\(GoQuote.quoted($0.value))" }.joined(separator: ", ") + "}")
        object.int("truncatedAlerts", notification.omitted)
        object.string("status", all.allSatisfy(\.isResolved) ? "resolved" : "firing")
        object.string("receiver", "sigyn")
        object.string("tenant", tenant)
        object.pairs("groupLabels", group)
        object.pairs("commonLabels", all.common(\.labels.pairs))
        object.pairs("commonAnnotations", all.common(\.annotations))
        object.string("externalURL", externalURL)
        object.objects("alerts", all) { notice, alert in
            alert.string("status", notice.isResolved ? "resolved" : "firing")
            alert.pairs("labels", notice.labels.pairs)
            alert.pairs("annotations", notice.annotations)
            alert.string("startsAt", TimeText.rfc3339(notice.startsAt))
            alert.string("endsAt", notice.isResolved ? TimeText.rfc3339(notice.endsAt) : "0001-01-01T00:00:00Z")
            alert.string("generatorURL", notice.link)
            if !notice.silenceURL.isEmpty { alert.string("silenceURL", notice.silenceURL) }
            alert.string("fingerprint", notice.webhookFingerprint)
            alert.string("value", GoNumber.general(notice.value))
            if notice.event == nil { alert.string("message", notice.message(at: notification.sentAt)) }
            if let quote = notice.quote {
                alert.string("line", quote.line)
                alert.string("headline", quote.text())
            }
            if let event = notice.event { alert.object("event") { event.write(to: &$0) } }
        }
        return object.closed
    }
}

extension [AlertNotice] {
    /// Returns the labels or annotations that all have.
    func common(_ pairs: (AlertNotice) -> [Label]) -> [Label] {
        dropFirst().reduce(first.map(pairs) ?? []) { $0.filter(pairs($1).contains) }
    }
}
