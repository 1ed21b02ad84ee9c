import LogModel
import LogParsing

/// How the lines of a source are read.
public struct FormatOptions: Sendable {
    public var format = LineFormat.raw
    /// Nil: what a byte order mark says, else UTF-8.
    public var encoding: TextEncoding?
    public var records = RecordOptions()
    var origin = Origin.auto
    var objects = ObjectSelection.logs

    /// Of events of CloudWatch Logs: else it is metadata.
    var labelsLogStream = false
    /// Whether `auto` also recognizes what tools print and consoles export.
    var unwrapsExports = false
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

    /// The error for `legacy_cloudwatch_labels`, and for its variable in Lambda.
    package static let labelsRemedy =
        "no longer exists: remove it; to keep the service `aws_cloudwatch`, add the stage in docs/reference/aws.md#service-names"

    package static let settings: [Setting<FormatOptions>] = [
        Setting("format", .choice, \.format, "Log format; `auto` detects AWS formats by file name and content."),
        Setting("encoding", .encoding, \.encoding, "Character encoding. By default a byte order mark decides, or else UTF-8."),
        Setting(
            "origin", .choice, \.origin,
            "Adds the metadata `object` or `filename` to lines from S3 and `logship once`, so that equal lines of different files are not deduplicated. `auto` omits it for AWS formats."
        ),
        Setting(
            "objects", .choice, \.objects,
            "S3 objects to ship, by name. `logs` skips dumps, keys and configuration, such as `.sql.gz`; `aws_logs` ships only the files of load balancers, CloudFront, flow logs, WAF and CloudTrail."
        ),
        Setting(
            "log_stream_label", .flag, \.labelsLogStream,
            "Makes CloudWatch's `log_stream` a label instead of metadata. This often creates a stream per container."),
        Setting(
            "aws_labels", .flag, \.hasAWSLabels,
            "Adds lambda-promtail's `__aws_*` labels. Without it, stages have them as extracted values."),
        Setting("records", RecordOptions.settings, \.records),
    ]
}

extension RecordOptions {
    static let settings: [Setting<RecordOptions>] = [
        Setting("line", .choice, \.line, "Line format for AWS records: unchanged, or JSON or logfmt with AWS's field names."),
        Setting(
            "client_ip", as: "keep, truncate, hash",
            "Anonymizes client IP addresses, also in the line. `truncate` removes the last byte (IPv6: 10 bytes); `hash` substitutes 16 digits of an HMAC with `hash_key`.",
            standard: "keep"
        ) { (section, options) throws(ConfigError) in
            let key = try section.string("hash_key")
            switch try section.string("client_ip") {
            case nil, "keep": break
            case "truncate": options.clientIP = .truncate
            case "hash":
                guard let key, !key.isEmpty else {
                    throw section.error("hash_key", "is missing: without a secret key, hashed IP addresses can be reversed")
                }
                options.clientIP = .hash(key: key)
            case let other?: throw section.error("client_ip", "must be keep, truncate or hash, not `\(other)`")
            }
        },
        Setting("hash_key", as: "string", "Secret key for `client_ip: hash`.") { (_, _) throws(ConfigError) in },
        Setting("fields", .texts, \.fields, "Column names for CloudFront and flow log records without a header."),
        Setting("delimiter", as: "one character", "Column separator for `fields`.", standard: "tab") {
            (section, options) throws(ConfigError) in
            guard let delimiter = try section.string("delimiter") else { return }
            let text = delimiter == "\\t" ? "\t" : delimiter
            guard text.utf8.count == 1, let byte = text.utf8.first else {
                throw section.error("delimiter", "must be one character, e.g. \"\\t\"")
            }
            options.delimiter = byte
        },
        Setting("cookies", .flag, \.keepsCookies, "Includes cookies in JSON and logfmt lines."),
        Setting(
            "text_bytes_max", .size, \.textBytesMax, "Maximum size of user agents and referrers in metadata; longer ones are truncated."),
        Setting(
            "status_class_label", .flag, \.labelsStatusClass,
            "Adds the label `status_class`, such as `2xx`. This creates up to five times as many streams."),
    ]
}
