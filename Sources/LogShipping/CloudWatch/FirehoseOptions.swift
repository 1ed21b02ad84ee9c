import LogParsing

/// The HTTP endpoint that Amazon Data Firehose delivers to.
struct FirehoseOptions: SourceType {
    var listen = ""
    /// Nil: anybody may deliver.
    var accessKey: String?
    var format = FormatOptions.automatic

    static let type = "firehose"
    static let meaning =
        "An HTTP endpoint for Amazon Data Firehose: subscriptions of CloudWatch Logs, or lines. Firehose speaks HTTPS only: put a load balancer or proxy with a certificate before it. A delivery is answered when its lines are stored."
    static let settings: [Setting<FirehoseOptions>] =
        [
            Setting("listen", .text, \.listen, isRequired: true, "`host:port`."),
            Setting("access_key", as: "text, or `access_key_file`", "The access key of the delivery stream; others are refused.") {
                (section, options) throws(ConfigError) in options.accessKey = try section.secret("access_key")?.text
            },
        ] + FormatOptions.settings.map { $0.at(\.format) }

    var summary: String { "deliveries of Firehose on \(listen)" }

    func open(_ place: SourcePlace) throws -> any Source { try FirehoseSource(self, place) }
}
