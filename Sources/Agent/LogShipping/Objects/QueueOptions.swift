import LogModel
import LogParsing

/// Objects that a queue announces.
package struct QueueOptions: SourceType {
    var queueURL = ""
    var aws = AWSPlace()
    package var format = FormatOptions.automatic
    /// For how long nobody else gets a message; renewed at half of it while its objects are read.
    var visibilitySeconds = 300
    var waitSeconds = 20
    /// A message that came so often is left to the queue's dead-letter rule.
    var receivesMax = 10

    package init() {}

    package static let type = "sqs"
    package static let meaning = "Ships S3 objects from the event notifications in an SQS queue, sent by S3, SNS or EventBridge."
    package static let settings: [Setting<QueueOptions>] =
        [
            Setting("queue_url", .text, \.queueURL, isRequired: true, "SQS queue URL."),
            Setting(
                "visibility_timeout", .wholeSeconds, \.visibilitySeconds,
                "Visibility timeout of a message; it is extended during processing."),
            Setting("wait", .wholeSeconds, \.waitSeconds, "Long polling time, at most 20s."),
            Setting(
                "receives_max", .count, \.receivesMax, "Maximum receive count; beyond it a message is left to the queue's redrive policy."),
            Setting("aws", AWSPlace.settings, \.aws),
        ] + FormatOptions.settings.map { $0.at(\.format) }

    package mutating func check(_ section: Section) throws(ConfigError) {
        guard queueURL.contains("://") || aws.sqsEndpoint != nil else {
            throw section.error("queue_url", "must be an https:// URL, as `aws sqs get-queue-url` prints it, not `\(queueURL)`")
        }
        visibilitySeconds = max(2, visibilitySeconds)
        waitSeconds = min(20, waitSeconds)
    }

    package var summary: String { "S3 notifications from \(queueURL), objects as \(format.format.rawValue)" }
    package var isReadOnly: Bool { false }
    package var isRetained: Bool { true }

    package func open(_ place: SourcePlace) throws -> any Source { try QueueSource(self, place) }
}
