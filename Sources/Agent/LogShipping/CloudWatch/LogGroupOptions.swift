/// Log groups of CloudWatch Logs that are asked again and again.
package struct LogGroupOptions: SourceType {
    var groups: [String] = []
    /// In CloudWatch's own language.
    var pattern: String?
    var pollSeconds = 10.0
    /// Events come after their time; those that are later than this are ``LateEvents``.
    var lookBackSeconds = 300.0
    var startSeconds = 3600.0
    var aws = AWSPlace()
    package var format = FormatOptions.automatic

    package init() {}

    package static let type = "cloudwatch"
    package static let meaning =
        "Polls CloudWatch Logs log groups, which needs only read permission. Above a few MB per minute, prefer a subscription."
    package static let settings: [Setting<LogGroupOptions>] =
        [
            Setting(
                "groups", .texts, \.groups, isRequired: true,
                "Log group names, or ARNs for other accounts. `/aws/lambda/*` matches a prefix."),
            Setting("filter", .text, \.pattern, "CloudWatch Logs filter pattern; only matching events are shipped."),
            Setting(
                "poll", .seconds, \.pollSeconds,
                "Interval between polls of each log group; up to six times as long, within a minute, for an idle one."),
            Setting(
                "look_back", .seconds, \.lookBackSeconds,
                "Delay of an event's arrival in CloudWatch that polls cover. A slower search finds [later events](aws.md#late-events)."),
            Setting("start_from", .seconds, \.startSeconds, "Maximum age of events to ship on the first start."),
            Setting("aws", AWSPlace.settings, \.aws),
        ] + FormatOptions.settings.map { $0.at(\.format) }

    package var summary: String { "log groups \(groups.joined(separator: ", "))" }
    package var isReadOnly: Bool { false }
    package var isRetained: Bool { true }

    package func open(_ place: SourcePlace) throws -> any Source { try LogGroupSource(self, place) }
}
