import AWS
import Delivery
import HTTPTransport
import LogModel

/// Clients of AWS' services for one place.
struct AWSClients: Sendable {
    let s3: S3Client
    private let options: AWSOptions
    private let chain: CredentialChain
    private let place: AWSPlace

    /// - Parameter queueURL: tells the region where none is configured.
    init(_ place: AWSPlace, queueURL: String? = nil) throws {
        guard
            let region = place.region ?? queueURL.flatMap({ SQSClient.region(ofQueue: $0) }) ?? Region.findAnywhere(profile: place.profile)
        else {
            throw ConfigError("no AWS region is configured: set aws.region or AWS_REGION")
        }
        var options = AWSOptions(region: region, endpoint: place.s3Endpoint, tls: TLSOptions(caFile: place.caFile))
        // A target that does not take lines for a while stalls the download.
        options.stallSeconds = 120
        self.options = options
        self.place = place
        chain = .standard(profile: place.profile)
        s3 = try S3Client(options, credentials: chain)
    }

    func queue(_ url: String) throws -> SQSClient {
        var options = options
        options.endpoint = place.sqsEndpoint
        return try SQSClient(options, queueURL: url, credentials: chain)
    }

    var region: String { options.region }

    func metrics() throws -> MetricsClient {
        var options = options
        options.endpoint = place.metricsEndpoint
        options.retry = RetryPolicy(attemptsMax: 8, baseSeconds: 0.5)
        return try MetricsClient(options, credentials: chain)
    }

    func logs() throws -> LogsClient {
        var options = options
        options.endpoint = place.logsEndpoint
        // Few calls a second are allowed for all of an account.
        options.retry = RetryPolicy(attemptsMax: 8, baseSeconds: 0.5)
        return try LogsClient(options, credentials: chain)
    }
}
