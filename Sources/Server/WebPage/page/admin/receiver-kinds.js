// The kinds of receivers, and the settings that their forms offer.

/**
 * @typedef {object} Setting
 * @property {string} key of the receivers file; a dot leads into a mapping
 * @property {string} label
 * @property {"password" | "list" | "template" | "headers" | "flag"} [type] text by default
 * @property {boolean} [isRequired]
 * @property {string} [example]
 * @property {string} [hint]
 * @property {boolean} [standard] a flag's value when it is not set
 *
 * @typedef {object} Kind
 * @property {string} title
 * @property {Setting[]} main
 * @property {Setting[]} more
 * @property {string} [gets] what it is sent, unless that is alerts
 */

export const pageMatchers = '{severity=~"page|critical"}';

/** @type {(key: string, label: string, example: string, hint?: string) => Setting} */
const required = (key, label, example, hint) => ({ key, label, example, hint, isRequired: true });

/** @type {Setting[]} */
const login = [
    { key: "basic_auth.username", label: "User name" },
    { key: "basic_auth.password", label: "Password", type: "password" },
];

/** @type {Setting[]} */
const http = [
    { key: "bearer_token", label: "Bearer token", type: "password" },
    ...login,
    { key: "headers", label: "Headers", type: "headers", example: "X-Api-Key: …" },
];

/** @type {Setting[]} */
const direct = [
    {
        key: "group_by",
        label: "Group by",
        type: "list",
        example: "alertname, service_name",
        hint: "Alerts with the same values of these labels share a message.",
    },
    { key: "send_resolved", label: "Notify when an alert resolves", type: "flag", standard: true },
];

/** @type {(title: string, example: string, origin: string) => Kind} */
const chat = (title, example, origin) => ({
    title,
    main: [required("url", "Webhook URL", example, `In ${title}, create ${origin}.`)],
    more: direct,
});

/** @type {Record<string, Kind>} by their names in the API */
export const kinds = {
    slack: chat("Slack", "https://hooks.slack.com/services/…", "an app with an incoming webhook"),
    discord: chat("Discord", "https://discord.com/api/webhooks/…", "a webhook for the channel"),
    mattermost: chat("Mattermost", "https://chat.example/hooks/…", "an incoming webhook"),
    teams: chat("Microsoft Teams", "https://…", "a workflow that posts a webhook's requests"),
    pagerduty: {
        title: "PagerDuty",
        main: [
            required(
                "routing_key",
                "Integration key",
                "",
                "In PagerDuty, add an Events API v2 integration to a service.",
            ),
        ],
        more: [
            {
                key: "url",
                label: "Events URL",
                hint: "For the EU region: https://events.eu.pagerduty.com/v2/enqueue",
            },
            ...direct,
        ],
    },
    email: {
        title: "E-mail",
        main: [
            required("url", "Mail server", "smtp://mail.example:587"),
            required("from", "From", "sigyn@example.com"),
            { ...required("to", "To", "ann@example.com, bob@example.com"), type: "list" },
            ...login,
        ],
        more: [
            ...direct,
            { key: "require_tls", label: "Require TLS", type: "flag", standard: true },
        ],
    },
    webhook: {
        title: "Webhook",
        main: [required("url", "URL", "https://…", "By default it gets Alertmanager's JSON.")],
        more: [
            { key: "body", label: "Body", type: "template", example: '{"text": "{{ .Text }}"}' },
            { key: "content_type", label: "Content type", example: "application/json" },
            ...http,
            ...direct,
        ],
    },
    heartbeat: {
        title: "Heartbeat",
        gets: "Calls while Sigyn is healthy",
        main: [
            required("url", "URL", "https://…", "A service that alerts you when the calls stop."),
            { key: "interval", label: "Interval", example: "1m" },
        ],
        more: [{ key: "method", label: "HTTP method", example: "POST" }, ...http],
    },
    alertmanager: {
        title: "Alertmanager",
        main: [required("url", "URL", "http://alertmanager:9093")],
        more: http,
    },
    sns: {
        title: "Amazon SNS",
        main: [required("topic_arn", "Topic ARN", "arn:aws:sns:eu-west-1:123456789012:alerts")],
        more: direct,
    },
    remote_write: {
        title: "Remote write",
        gets: "Recorded series",
        main: [required("url", "URL", "https://metrics.example/api/v1/write")],
        more: http,
    },
};
