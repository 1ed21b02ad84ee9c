import LogModel
import LogParsing

/// A syslog receiver.
package struct SyslogOptions: SourceType {
    /// `host:port`; nil: not over that protocol.
    var udp: String?
    var tcp: String?
    var tls: SyslogTLS?
    /// Longer messages are cut.
    var messageBytesMax = 64 << 10
    /// A connection that is silent for so long is closed.
    var idleSeconds = 120.0
    var connectionsMax = 256
    /// Whether the message's own time is used; else that of its receipt.
    var usesMessageTime = false
    /// East of UTC, of RFC 3164 messages, which name no zone.
    var zoneSeconds = 0
    var relabeling = RelabelConfigs()
    var labelsStructuredData = true
    var keepsWholeMessage = false

    package init() {}

    package static let type = "syslog"
    package static let meaning = "Receives RFC 5424 and RFC 3164 messages, and common variants from network devices."
    package static let settings: [Setting<SyslogOptions>] =
        [
            Setting("udp", .listenAddress, \.udp, "UDP listen address."),
            Setting("tcp", .listenAddress, \.tcp, "TCP listen address. At least one of `udp` and `tcp` is required."),
            Setting(
                "tls", as: "`cert_file`, `key_file`, `client_ca_file`",
                "PEM files that make the TCP listener require TLS. With `client_ca_file`, senders need a certificate (mTLS)."
            ) { (section, options) throws(ConfigError) in
                guard let tls = try section.section("tls") else { return }
                if options.tcp == nil { throw section.error("tls", "needs tcp: UDP is never encrypted") }
                options.tls = try SyslogTLS.read(tls)
            },
            Setting("message_bytes_max", .size, \.messageBytesMax, "Maximum message size; longer messages are truncated and marked."),
            Setting("idle_timeout", .seconds, \.idleSeconds, "Timeout for idle TCP connections."),
            Setting("connections_max", .count, \.connectionsMax, "Maximum number of TCP connections; further ones are closed."),
            Setting("use_message_time", .flag, \.usesMessageTime, "Uses the message's timestamp instead of the time of receipt."),
            Setting("whole_message", .flag, \.keepsWholeMessage, "The line includes the priority and header."),
            Setting("label_structured_data", .flag, \.labelsStructuredData, "Rules also see `__syslog_message_sd_ID_NAME`."),
            Setting("zone", as: "`Z` or `+02:00`", "UTC offset for timestamps without a time zone.", standard: "Z") {
                (section, options) throws(ConfigError) in
                guard let zone = try section.string("zone") else { return }
                let text = Array("2000-01-01T00:00:00\(zone)".utf8)
                guard let time = text.withUnsafeBytes({ TimeText.iso($0) }) else {
                    throw section.error("zone", "must be Z or an offset such as +02:00")
                }
                options.zoneSeconds = Int((946_684_800_000_000_000 - time) / Timestamp.nanosecondsPerSecond)
            },
        ]
        + RelabelConfigs.settings(
            "Promtail's `__syslog_message_*` and `__syslog_connection_*`",
            builtin: "the labels `severity`, `facility` and `app`, and the header as metadata"
        ).map { $0.at(\.relabeling) }

    package mutating func check(_ section: Section) throws(ConfigError) {
        if udp == nil && tcp == nil { throw section.error("udp", "or tcp is missing: host:port to listen on, e.g. 0.0.0.0:1514") }
    }

    /// Syslog has its own; files with lines of it are read with `format: syslog`.
    package var format: FormatOptions { FormatOptions() }

    package var comesAgain: Bool { false }
    package var hasOwnTimes: Bool { true }

    package var summary: String {
        "syslog on \([udp.map { "udp " + $0 }, tcp.map { (tls == nil ? "tcp " : "tls ") + $0 }].compactMap { $0 }.joined(separator: ", "))"
    }

    package func open(_ place: SourcePlace) throws -> any Source { try SyslogSource(self, place) }
}
