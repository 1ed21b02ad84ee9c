import LogParsing

/// How the lines of a source are read.
public struct FormatOptions: Sendable {
    public var format = LineFormat.raw
    /// Nil: what a byte order mark says, else UTF-8.
    public var encoding: TextEncoding?
    public var records = RecordOptions()
    var origin = Origin.auto

    /// Of events of CloudWatch Logs: else it is metadata.
    var labelsLogStream = false
    var hasAWSLabels = false

    /// Whether metadata says which object or file a line comes from.
    enum Origin: String, CaseIterable, Sendable {
        /// Not for records of AWS, each of which has an identifier.
        case auto
        case always
    }

    public init() {}

    /// For objects, whose names tell what they hold.
    static let automatic: FormatOptions = {
        var options = FormatOptions()
        options.format = .auto
        return options
    }()

    static let settings: [Setting<FormatOptions>] = [
        Setting("format", .choice, \.format, "The format of lines; `auto` detects AWS formats by name and content."),
        Setting("encoding", .encoding, \.encoding, "Of the text; without it a byte order mark says, else it is UTF-8."),
        Setting(
            "origin", .choice, \.origin,
            "Lines of objects and of `logship once` have the metadata `object` or `filename`, so that equal lines of two stay two; `auto`: not records of AWS."
        ),
        Setting(
            "log_stream_label", .flag, \.labelsLogStream,
            "Events of CloudWatch Logs have the label `log_stream` instead of metadata: often a stream for each container."),
        Setting(
            "aws_labels", .flag, \.hasAWSLabels,
            "Adds lambda-promtail's `__aws_*` labels. Without it, stages have them as extracted values."),
        Setting("records", RecordOptions.settings, \.records),
    ]
}

extension Form where Value == TextEncoding {
    static var encoding: Form {
        Form(
            name: "utf-8, utf-16le, utf-16be, latin1, or a code page of `iconv -l`",
            read: { (section, key) throws(ConfigError) in
                guard let name = try section.string(key) else { return nil }
                guard let encoding = TextEncoding(name) else {
                    throw section.error(
                        key,
                        "is utf-8, utf-16le, utf-16be, latin1, or a code page that this system has (`iconv -l`), such as windows-1252, cp932, gbk, big5 or euc-kr, not `\(name)`"
                    )
                }
                return encoding
            }, show: { "\($0)" })
    }
}

extension RecordOptions {
    static let settings: [Setting<RecordOptions>] = [
        Setting("line", .choice, \.line, "What of an AWS record becomes the line: AWS' own, or an object or pairs with AWS' names."),
        Setting(
            "client_ip", as: "keep, truncate, hash",
            "Addresses of clients, in the line, too: `truncate` takes the last byte (of IPv6 the last 10), `hash` leaves 16 digits of an HMAC with `hash_key`.",
            standard: "keep"
        ) { (section, options) throws(ConfigError) in
            let key = try section.string("hash_key")
            switch try section.string("client_ip") {
            case nil, "keep": break
            case "truncate": options.clientIP = .truncate
            case "hash":
                guard let key, !key.isEmpty else {
                    throw section.error("hash_key", "is missing: without a secret, hashes of addresses can be undone")
                }
                options.clientIP = .hash(key: key)
            case let other?: throw section.error("client_ip", "is keep, truncate or hash, not `\(other)`")
            }
        },
        Setting("hash_key", as: "text", "The secret of `client_ip: hash`.") { (_, _) throws(ConfigError) in },
        Setting("fields", .texts, \.fields, "Columns of CloudFront and flow log records that come without a header."),
        Setting("delimiter", as: "one character", "What stands between them.", standard: "tab") { (section, options) throws(ConfigError) in
            guard let delimiter = try section.string("delimiter") else { return }
            let text = delimiter == "\\t" ? "\t" : delimiter
            guard text.utf8.count == 1, let byte = text.utf8.first else {
                throw section.error("delimiter", "is one character, e.g. \"\\t\"")
            }
            options.delimiter = byte
        },
        Setting("cookies", .flag, \.keepsCookies, "Whether lines that are JSON or logfmt hold cookies."),
        Setting("text_bytes_max", .size, \.textBytesMax, "User agents and referrers are cut in the metadata."),
        Setting("status_class_label", .flag, \.labelsStatusClass, "A label `status_class`, e.g. `2xx`: five times the streams."),
    ]
}
