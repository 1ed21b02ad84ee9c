import AWS
import LogModel

/// Calls that only tests need, for queues of the shared moto server.
extension SQSClient {
    public func send(_ body: String) throws {
        try callMoto("SendMessage", ("MessageBody", .text(body)))
    }

    /// The numbers of messages that wait and that a consumer holds.
    public func depth() throws -> (waiting: Int, inFlight: Int) {
        let attributes = try callMoto("GetQueueAttributes", ("AttributeNames", .array([.text("All")])))["Attributes"]
        func count(_ name: String) -> Int { Int(attributes?[name]?.integer ?? 0) }
        return (count("ApproximateNumberOfMessages"), count("ApproximateNumberOfMessagesNotVisible"))
    }

    @discardableResult
    private func callMoto(_ operation: String, _ member: (name: String, value: JSONValue)) throws -> JSONValue {
        let body = JSONValue.members([("QueueUrl", .text(queueURL)), member])
        return try MotoServer.shared().call("sqs", "AmazonSQS.\(operation)", body.text)
    }
}
