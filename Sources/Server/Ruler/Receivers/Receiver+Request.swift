import Delivery
import HTTPTransport
import LogModel
import Rules

extension Receiver {
    /// A request, or why it cannot be made: a secret's file is unreadable, or a template fails.
    enum Rendering {
        case request(ReceiverRequest)
        case failure(ReceiverResponse)
    }

    /// Returns nil if relabeling leaves nothing to send.
    func request(_ message: NotificationSender.Message, pageURL: String, at now: Timestamp) -> Rendering? {
        do { return try render(message, pageURL: pageURL, at: now).map(Rendering.request) } catch let error as TemplateMistake {
            return .failure(ReceiverResponse(kind: .rejected, reason: "cannot render the body: \(masking(error.message).cut(to: 300))"))
        } catch { return .failure(ReceiverResponse(kind: .failed, reason: "\(error)")) }
    }

    private func render(_ message: NotificationSender.Message, pageURL: String, at now: Timestamp) throws -> ReceiverRequest? {
        let tenant = message.tenant
        // An Alertmanager's alerts are masked after their relabeling, which selects by the real labels.
        var notification = kind == .alertmanager ? message.notification : message.notification.masked(by: message.mask)
        notification.sentAt = now
        var chat = ChatMessage(notification, isBrief: message.isBrief)
        chat.isCompact = message.isCompact
        var request = ReceiverRequest(tenant: tenant, body: [])
        switch kind {
        case .chat(.slack): request.body = chat.slack
        case .chat(.discord): request.body = chat.discord
        case .chat(.mattermost): request.body = chat.mattermost
        case .chat(.teams): request.body = chat.teams
        case .chat(.json): request.body = WebhookBody.json(notification, tenant: tenant, externalURL: pageURL)
        case .webhook(let template):
            request.body = try template.body(notification, receiver: name, tenant: tenant, externalURL: pageURL, isBrief: message.isBrief)
            request.headers = [HTTPHeader("Content-Type", template.contentType)]
        case .pagerDuty(let key):
            if notification.notices.isEmpty { return nil }
            let routingKey = try key.read()
            // PagerDuty would reject the event, which is never retried.
            if routingKey.isEmpty { throw ConfigError("routing_key_file is empty") }
            request.body = PagerDutyEvent.json(
                notification, routingKey: routingKey, tenant: tenant, externalURL: pageURL, isBrief: message.isBrief)
        case .mail(let mail, _): request.body = mail.bytes(chat, identity: "\(notification.identity)-\(tenant)-\(name.prefix(64))", at: now)
        case .sns(let topic):
            var form = [("Action", "Publish"), ("Version", "2010-03-31"), ("TopicArn", topic)] + chat.sns.map { ($0.name, $0.value) }
            if topic.hasSuffix(".fifo") { form += [("MessageGroupId", "sigyn"), ("MessageDeduplicationId", notification.identity)] }
            request.body = Array(form.map { "\($0)=\(PercentEncoding.encode($1))" }.joined(separator: "&").utf8)
            request.headers = [HTTPHeader("Content-Type", "application/x-www-form-urlencoded; charset=utf-8")]
        case .alertmanager:
            // After a long wait, a firing alert must not arrive as expired.
            let validUntil = now.saturatingAdd(notification.validity)
            let notices = notification.notices.compactMap { notice -> AlertNotice? in
                guard let labels = Relabeling.apply(relabeling, to: notice.labels), !labels.isEmpty else { return nil }
                var notice = notice
                let original = exchange(&notice.labels, with: labels)
                if !notice.isResolved && validUntil.saturatingSubtract(notice.endsAt) >= .nanosecondsPerSecond {
                    notice.endsAt = validUntil
                }
                return notice.masked(by: message.mask, relabeledFrom: original)
            }
            if notices.isEmpty { return nil }
            (request.body, request.path) = (AlertmanagerBody.json(notices), "/api/v2/alerts")
        case .remoteWrite, .heartbeat: return nil
        }
        return request
    }
}
