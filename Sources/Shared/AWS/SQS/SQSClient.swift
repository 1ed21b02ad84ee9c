import HTTPTransport
import LogModel

/// A queue of SQS, over its JSON protocol. Safe to share; every call blocks.
///
///     let queue = try SQSClient(AWSOptions(region: "eu-west-1"), queueURL: "https://sqs.eu-west-1.amazonaws.com/123456789012/logs")
///     for message in try queue.receive() { …; try queue.delete(message) }
public final class SQSClient: Sendable {
    private let caller: AWSCaller
    private let endpoint: Endpoint
    public let queueURL: String

    /// - Throws: `refused` when neither the options' endpoint nor the queue's URL is an address.
    public init(
        _ options: AWSOptions, queueURL: String, credentials: CredentialChain = .standard(), surroundings: Surroundings = .system
    ) throws(AWSError) {
        let settings = SharedSettings(surroundings)
        let variant = settings.hasVariant ? Self.region(ofQueue: queueURL).map { settings.endpoint(of: "sqs", region: $0) } : nil
        if let text = options.endpoint ?? settings.customEndpoint(of: "sqs") ?? variant {
            endpoint = try Endpoint(text)
        } else {
            endpoint = try Endpoint(origin: queueURL)
        }
        self.queueURL = queueURL
        caller = AWSCaller(options, service: "sqs", chain: credentials, surroundings: surroundings)
    }

    /// The region in `https://sqs.eu-west-1.amazonaws.com/…`; nil in other addresses.
    public static func region(ofQueue url: String) -> String? {
        guard let host = (try? Endpoint(origin: url))?.hostWithoutPort, host.hasPrefix("sqs."),
            let region = host.split(separator: ".").dropFirst().first.map(String.init),
            [Region.domain(region), "api.aws"].contains(where: { host == "sqs.\(region).\($0)" })
        else { return nil }
        return region
    }

    /// Waits for messages up to `waitSeconds`; none is no error.
    ///
    /// - Parameters:
    ///   - count: 1 to 10.
    ///   - visibilitySeconds: for so long nobody else gets them.
    public func receive(count: Int = 10, waitSeconds: Int = 20, visibilitySeconds: Int = 300) throws(AWSError) -> [SQSMessage] {
        let answer = try perform(
            "ReceiveMessage",
            [
                ("MaxNumberOfMessages", .number("\(min(max(count, 1), 10))")), ("WaitTimeSeconds", .number("\(waitSeconds)")),
                ("VisibilityTimeout", .number("\(visibilitySeconds)")), ("MessageSystemAttributeNames", .array([.text("All")])),
                // What servers of before 2024 call the same.
                ("AttributeNames", .array([.text("All")])),
            ], timeoutSeconds: Double(waitSeconds) + 15)
        // Absent when there is none.
        return try (answer["Messages"]?.array ?? []).map { (message) throws(AWSError) in
            guard let handle = message["ReceiptHandle"]?.string, let body = message["Body"]?.string else {
                throw AWSError(.badAnswer, "ReceiveMessage \(queueURL): a message has no receipt handle or body")
            }
            return SQSMessage(
                identifier: message["MessageId"]?.string ?? "", receiptHandle: handle, body: body,
                receiveCount: message["Attributes"]?["ApproximateReceiveCount"]?.integer.map { Int($0) } ?? 0)
        }
    }

    public func delete(_ message: SQSMessage) throws(AWSError) {
        _ = try perform("DeleteMessage", [("ReceiptHandle", .text(message.receiptHandle))])
    }

    /// Makes a message visible to others after so many seconds from now; 0: at once.
    public func changeVisibility(_ message: SQSMessage, seconds: Int) throws(AWSError) {
        _ = try perform(
            "ChangeMessageVisibility", [("ReceiptHandle", .text(message.receiptHandle)), ("VisibilityTimeout", .number("\(seconds)"))])
    }

    private func perform(
        _ operation: String, _ members: [(name: String, value: JSONValue)], timeoutSeconds: Double? = nil
    ) throws(AWSError) -> JSONValue {
        try caller.perform(
            "AmazonSQS.\(operation)", "1.0", on: queueURL, at: endpoint, [("QueueUrl", .text(queueURL))] + members,
            timeoutSeconds: timeoutSeconds)
    }
}
