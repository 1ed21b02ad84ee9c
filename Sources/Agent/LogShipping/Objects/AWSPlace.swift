/// Where AWS is, and who we are there.
public struct AWSPlace: Sendable {
    public var region: String?
    public var s3Endpoint: String?
    public var sqsEndpoint: String?
    public var logsEndpoint: String?
    public var metricsEndpoint: String?
    public var profile: String?
    public var caFile: String?

    public init() {}

    package static let settings: [Setting<AWSPlace>] = [
        Setting(
            "region", .text, \.region, "AWS region. The default comes from the queue URL, `AWS_REGION`, the profile or instance metadata."),
        Setting("profile", .text, \.profile, "Profile in `~/.aws/config`. The default is the standard AWS credential chain."),
        Setting("s3_endpoint", .text, \.s3Endpoint, "Endpoint URL for S3 or an S3-compatible server."),
        Setting("sqs_endpoint", .text, \.sqsEndpoint, "Endpoint URL for SQS."),
        Setting("logs_endpoint", .text, \.logsEndpoint, "Endpoint URL for CloudWatch Logs."),
        Setting("metrics_endpoint", .text, \.metricsEndpoint, "Endpoint URL for CloudWatch metrics."),
        Setting("ca_file", .text, \.caFile, "PEM file with the CA certificates for AWS endpoints."),
    ]
}
