extension SettingsTable {
    static let ruler = [
        Setting(
            key: "ruler.enable_api", kind: .flag(\.ruler.enableAPI),
            meaning: "Rules can be listed and changed over HTTP; off, these routes are 404, and rules come from `ruler.directory`."),
        Setting(
            key: "ruler.evaluation_interval", kind: .duration(\.ruler.evaluationInterval, in: 100_000_000...Int64.max),
            meaning: "How often groups without an `interval` are evaluated."),
        Setting(
            key: "ruler.directory", kind: .optionalPath(\.ruler.directory),
            meaning: "Folder with files of rules in a folder for each tenant, `DIR/TENANT/FILE`; without `auth_enabled` also `DIR/FILE`."),
        Setting(
            key: "ruler.poll_interval", kind: .duration(\.ruler.pollInterval, in: 100_000_000...Int64.max),
            meaning: "How often that folder is looked at. Rules set over HTTP count at once, which takes Loki up to its 1m."),
        Setting(
            key: "ruler.chat_url", kind: .url(\.ruler.chatURL, isWebhook: true),
            meaning: "Webhook of Slack, Discord, Mattermost, Teams or a compatible chat that gets alerts. See docs/alerting.md."),
        Setting(
            key: "ruler.sns_topic_arn", kind: .optionalPath(\.ruler.snsTopicARN),
            meaning: "ARN of an Amazon SNS topic that gets alerts, for e-mail and SMS."),
        Setting(
            key: "ruler.chat_resend_delay", kind: .duration(\.ruler.chatResendDelay, in: 0...Int64.max),
            meaning: "Interval at which a firing alert is repeated to chats, webhooks and SNS."),
        Setting(
            key: "ruler.alertmanager_url", kind: .urls(\.ruler.alertmanagerURL),
            meaning: "Alertmanagers: each gets every alert, at `/api/v2/alerts` below its address."),
        Setting(
            key: "ruler.resend_delay", kind: .duration(\.ruler.resendDelay, in: 0...Int64.max),
            meaning: "Alertmanagers hear again of an alert after so long."),
        Setting(
            key: "ruler.external_url", kind: .optionalPath(\.ruler.externalURL),
            meaning: "Address that links in alerts begin with: Grafana's, or this server's."),
        Setting(
            key: "ruler.external_labels", kind: .list(\.ruler.externalLabels, of: .labels),
            meaning: "Labels that alerts get on their way out, where they have none of the name."),
        Setting(
            key: "ruler.datasource_uid", kind: .optionalPath(\.ruler.datasourceUID),
            meaning: "Grafana's data source for these links."),
        Setting(
            key: "ruler.remote_write_url", kind: .url(\.ruler.remoteWriteURL),
            meaning: "Where recorded series go by Prometheus' remote write, e.g. http://127.0.0.1:9090/api/v1/write."),
        Setting(
            key: "ruler.batch_send_deadline", kind: .duration(\.ruler.batchSendDeadline, in: 10_000_000...Int64.max),
            meaning: "Recorded series wait so long for company; the state of alerts is kept as often."),
        Setting(
            key: "ruler.queue_max", kind: .size(\.ruler.queueMax, in: (1 << 20)...Int.max),
            meaning: "Recorded series wait on the disk while nobody takes them; beyond this the oldest are dropped."),
        Setting(
            key: "ruler.catch_up_max", kind: .duration(\.ruler.catchUpMax, in: 0...Int64.max),
            meaning: "Evaluations that were missed while the server was down are made afterwards, of the last so long; 0 leaves holes."),
        Setting(
            key: "ruler.catch_up_delay", kind: .duration(\.ruler.catchUpDelay, in: 0...Int64.max),
            meaning: "They begin so long after the start: agents first bring the lines that they have held."),
        Setting(
            key: "ruler.receivers_file", kind: .optionalPath(\.ruler.receiversFile),
            meaning: "File with further receivers, credentials, TLS and relabeling; see docs/alerting.md."),
    ]
}
