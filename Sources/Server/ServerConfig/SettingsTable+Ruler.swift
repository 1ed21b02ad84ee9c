extension SettingsTable {
    static let ruler: [Setting<Config>] = [
        Setting(
            key: "ruler.enable_api", kind: .flag(\.ruler.enableAPI),
            meaning: "Enables the HTTP API for rule groups. If disabled, its routes return 404, and rules come from `ruler.directory`."),
        Setting(
            key: "ruler.evaluation_interval", kind: .duration(\.ruler.evaluationInterval, in: 100_000_000...Int64.max),
            meaning: "Evaluation interval for rule groups without an `interval`."),
        Setting(
            key: "ruler.directory", kind: .optionalText(\.ruler.directory),
            meaning: "Directory with rule files, as `DIR/TENANT/FILE`; without `auth_enabled` also `DIR/FILE`."),
        Setting(
            key: "ruler.poll_interval", kind: .duration(\.ruler.pollInterval, in: 100_000_000...Int64.max),
            meaning: "Interval for polling `ruler.directory`. Rules set over HTTP take effect immediately; Loki takes up to 1m."),
        Setting(
            key: "ruler.chat_url", kind: .url(\.ruler.chatURL, isWebhook: true),
            meaning: "Webhook of Slack, Discord, Mattermost, Teams or a compatible chat that gets alerts. See docs/how-to/alerting.md."),
        Setting(
            key: "ruler.sns_topic_arn", kind: .optionalText(\.ruler.snsTopicARN, type: "ARN"),
            meaning: "ARN of an Amazon SNS topic that gets alerts, for e-mail and SMS."),
        Setting(
            key: "ruler.chat_resend_delay", kind: .duration(\.ruler.chatResendDelay, in: 0...Int64.max),
            meaning: "Interval at which a firing alert is repeated to receivers other than Alertmanagers."),
        Setting(
            key: "ruler.alertmanager_url", kind: .urls(\.ruler.alertmanagerURL),
            meaning: "Alertmanager base URLs. Each receives every alert at `/api/v2/alerts`."),
        Setting(
            key: "ruler.resend_delay", kind: .duration(\.ruler.resendDelay, in: 0...Int64.max),
            meaning: "Interval at which a firing alert is resent to Alertmanagers."),
        Setting(
            key: "ruler.external_url", kind: .optionalText(\.ruler.externalURL, type: "URL"),
            meaning: "Base URL for links in alerts: Grafana's, or this server's."),
        Setting(
            key: "ruler.external_labels", kind: .list(\.ruler.externalLabels, of: .labels),
            meaning: "Labels added to outgoing alerts that do not already have them."),
        Setting(
            key: "ruler.datasource_uid", kind: .optionalText(\.ruler.datasourceUID, type: "string"),
            meaning: "UID of the Grafana data source for links in alerts."),
        Setting(
            key: "ruler.remote_write_url", kind: .url(\.ruler.remoteWriteURL),
            meaning: "Prometheus remote write URL for recording rules, e.g. http://127.0.0.1:9090/api/v1/write."),
        Setting(
            key: "ruler.batch_send_deadline", kind: .duration(\.ruler.batchSendDeadline, in: 10_000_000...Int64.max),
            meaning: "Maximum time that recorded samples are batched; also the interval for saving alert state."),
        Setting(
            key: "ruler.queue_max", kind: .size(\.ruler.queueMax, in: (1 << 20)...Int.max),
            meaning: "Maximum size of the remote write queue on disk; beyond it the oldest samples are dropped."),
        Setting(
            key: "ruler.wait_for_late_lines", kind: .flag(\.ruler.waitForLateLines),
            meaning: "Rule groups without `max_lateness` handle late lines. If disabled, their `expr` rules miss them, as in Loki."),
        Setting(
            key: "ruler.catch_up_max", kind: .duration(\.ruler.catchUpMax, in: 0...Int64.max),
            meaning: "Maximum time for which rules wait for missing lines and backfill evaluations; 0 waits 1h, and disables backfill."),
        Setting(
            key: "ruler.receivers_file", kind: .optionalText(\.ruler.receiversFile),
            meaning: "File with further receivers and their routes, reloaded when it changes; see docs/reference/receivers.md."),
    ]
}
