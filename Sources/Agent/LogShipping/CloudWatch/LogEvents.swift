import AWS
import LogModel
import LogParsing

/// Events of CloudWatch Logs as a subscription delivers them, to Lambda, Kinesis or Firehose.
struct LogEvents: Equatable, Sendable {
    struct Event: Equatable, Sendable {
        /// Unique in its log group.
        var identifier: String
        /// Milliseconds since 1970.
        var milliseconds: Int64
        var message: String
    }

    /// The account.
    var owner: String
    var group: String
    var stream: String
    var events: [Event] = []
    /// AWS tests whether the destination is reachable.
    var isControlMessage: Bool

    private static let hint = Array("\"logEvents\"".utf8)

    /// Returns nil unless the whole document is a valid delivery. The caller ships any other as a line.
    init?(_ document: UnsafeRawBufferPointer) {
        guard Bytes.find(Self.hint, in: document) != nil, let value = try? JSONValue(parsing: Array(document)),
            let group = value["logGroup"]?.string,
            let type = value["messageType"]?.string, let list = value["logEvents"]?.array
        else { return nil }
        (owner, self.group, stream) = (value["owner"]?.string ?? "", group, value["logStream"]?.string ?? "")
        isControlMessage = type == "CONTROL_MESSAGE"
        events = list.compactMap(Event.init)
        guard isControlMessage || events.count == list.count else { return nil }
    }
}

extension LogEvents.Event {
    /// Whether the message has the ID of its request.
    var statesRequest: Bool {
        var (message, fields) = (message, Fields())
        message.withUTF8 { LambdaFields.add(of: UnsafeRawBufferPointer($0), to: &fields) }
        return !fields.isEmpty
    }

    var lambdaBoundary: LambdaBoundary? {
        var message = message
        return message.withUTF8 { LambdaBoundary(UnsafeRawBufferPointer($0)) }
    }

    init?(_ value: JSONValue) {
        guard let message = value["message"]?.string, let time = value["timestamp"]?.integer else { return nil }
        self.init(identifier: value["id"]?.string ?? value["eventId"]?.string ?? "", milliseconds: time, message: message)
    }
}
