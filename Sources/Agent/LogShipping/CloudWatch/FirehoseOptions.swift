import LogModel
import LogParsing

/// The HTTP endpoint that Amazon Data Firehose delivers to.
package struct FirehoseOptions: SourceType {
    var listen = ""
    /// Nil: anybody may deliver.
    var accessKey: String?
    package var format = FormatOptions.automatic

    package init() {}

    package static let type = "firehose"
    package static let meaning =
        "An HTTP endpoint for Amazon Data Firehose, for CloudWatch Logs subscriptions or plain lines. Firehose requires HTTPS on port 443, so put a load balancer or proxy in front of it. A request is acknowledged once its lines are stored."
    package static let settings: [Setting<FirehoseOptions>] =
        [
            Setting("listen", .listenAddress, \.listen, isRequired: true, "HTTP listen address."),
            Setting(
                "access_key", as: "string, or `access_key_file`", "Access key of the Firehose stream; requests without it are rejected."
            ) {
                (section, options) throws(ConfigError) in
                guard let key = try section.secret("access_key") else { return }
                if key.text.isEmpty && key.path != nil { throw section.error("access_key_file", "is empty, which would admit anyone") }
                options.accessKey = key.text
            },
        ] + FormatOptions.settings.map { $0.at(\.format) }

    package var dividesEntries: Bool { true }
    package var isRetained: Bool { true }

    package var summary: String { "Firehose requests on \(listen)" }

    package func open(_ place: SourcePlace) throws -> any Source { try FirehoseSource(self, place) }
}
