import HTTPTransport
import LogModel

/// Log groups of CloudWatch Logs. Safe to share; every call blocks.
///
///     let logs = try LogsClient(AWSOptions(region: "eu-west-1"))
///     let page = try logs.events(in: "/aws/lambda/checkout", from: 1_782_900_000_000)
public final class LogsClient: Sendable {
    /// A line of a log group.
    public struct Event: Equatable, Sendable {
        /// Unique in its group.
        public var identifier: String
        public var stream: String
        /// When it happened, as its writer says: milliseconds since 1970.
        public var milliseconds: Int64
        /// When AWS got it: often seconds later, at most two weeks.
        public var ingested: Int64
        public var message: String
    }

    public struct Page: Equatable, Sendable {
        public var events: [Event]
        /// Names the next page, which there may be though this one is empty; nil: this was the last.
        public var next: String?
        /// AWS' clock, if the response has a `Date` header.
        public var date: Timestamp?
    }

    public struct Group: Equatable, Sendable {
        public var name: String
        /// `arn:aws:logs:eu-west-1:123456789012:log-group:/aws/lambda/checkout`
        public var resource: String
        /// Known only for a listed group. Times are milliseconds.
        public var logClass = ""
        public var created: Int64?
        public var retention: Int64?

        /// `FilterLogEvents` rejects the groups of the other classes. Essentials is the new name of Infrequent Access.
        public var isReadable: Bool { !["INFREQUENT_ACCESS", "ESSENTIALS", "DELIVERY"].contains(logClass) }

        public init(name: String, resource: String = "") { (self.name, self.resource) = (name, resource) }
    }

    /// A log stream. AWS updates its times eventually, usually within an hour; a new stream may have none.
    public struct Stream: Equatable, Sendable {
        public var name: String
        public var firstEvent: Int64?
        public var lastEvent: Int64?
        public var lastIngestion: Int64?
    }

    /// The most streams that one request for events may name.
    public static let streamsMax = 100

    private let caller: AWSCaller
    private let endpoint: Endpoint

    /// - Throws: `refused` when the options' endpoint is no address.
    public init(
        _ options: AWSOptions, credentials: CredentialChain = .standard(), surroundings: Surroundings = .system
    ) throws(AWSError) {
        endpoint = try Endpoint(options.endpoint ?? SharedSettings(surroundings).endpoint(of: "logs", region: options.region))
        caller = AWSCaller(options, service: "logs", chain: credentials, surroundings: surroundings)
    }

    /// Events in the order of their times.
    ///
    /// - Parameters:
    ///   - group: its name, or the resource name of one in another account.
    ///   - from: the earliest time, in milliseconds; `to`: the latest; nil: there is none.
    ///   - pattern: a filter in CloudWatch's own language.
    ///   - streams: only these; none: all.
    ///   - page: what the page before has named.
    public func events(
        in group: String, from: Int64, to: Int64? = nil, pattern: String? = nil, streams: [String] = [], page: String? = nil
    ) throws(AWSError) -> Page {
        var members: [(name: String, value: JSONValue)] = [
            (group.hasPrefix("arn:") ? "logGroupIdentifier" : "logGroupName", .text(group)), ("startTime", .number("\(max(0, from))")),
            // What servers that copy AWS need to have the order of times over all streams.
            ("interleaved", .boolean(true)),
        ]
        if let to { members.append(("endTime", .number("\(to)"))) }
        if let pattern { members.append(("filterPattern", .text(pattern))) }
        if !streams.isEmpty { members.append(("logStreamNames", .array(streams.map(JSONValue.text)))) }
        if let page { members.append(("nextToken", .text(page))) }
        var date: Timestamp?
        let answer = try caller.perform("Logs_20140328.FilterLogEvents", "1.1", on: group, at: endpoint, members) {
            date = $0.headers["date"].flatMap(AmazonTime.parse(http:))
        }
        let events = (answer["events"]?.array ?? []).compactMap { event -> Event? in
            guard let time = event["timestamp"]?.integer, let message = event["message"]?.string else { return nil }
            return Event(
                identifier: event["eventId"]?.string ?? "", stream: event["logStreamName"]?.string ?? "", milliseconds: time,
                ingested: event["ingestionTime"]?.integer ?? time, message: message)
        }
        return Page(events: events, next: answer["nextToken"]?.string, date: date)
    }

    /// Up to 50 streams of a group, those with the latest events first, and the name of the next page.
    public func streams(in group: String, page: String? = nil) throws(AWSError) -> (streams: [Stream], next: String?) {
        var members: [(name: String, value: JSONValue)] = [
            (group.hasPrefix("arn:") ? "logGroupIdentifier" : "logGroupName", .text(group)), ("orderBy", .text("LastEventTime")),
            ("descending", .boolean(true)),
        ]
        if let page { members.append(("nextToken", .text(page))) }
        let answer = try caller.perform("Logs_20140328.DescribeLogStreams", "1.1", on: group, at: endpoint, members)
        let streams = (answer["logStreams"]?.array ?? []).compactMap { stream -> Stream? in
            guard let name = stream["logStreamName"]?.string else { return nil }
            return Stream(
                name: name, firstEvent: stream["firstEventTimestamp"]?.integer, lastEvent: stream["lastEventTimestamp"]?.integer,
                lastIngestion: stream["lastIngestionTime"]?.integer)
        }
        return (streams, answer["nextToken"]?.string)
    }

    /// Groups whose names begin so.
    public func groups(prefix: String) throws(AWSError) -> [Group] {
        var groups: [Group] = []
        var page: String?
        repeat {
            var members: [(name: String, value: JSONValue)] = prefix.isEmpty ? [] : [("logGroupNamePrefix", .text(prefix))]
            if let page { members.append(("nextToken", .text(page))) }
            let answer = try caller.perform("Logs_20140328.DescribeLogGroups", "1.1", on: "\(prefix)*", at: endpoint, members)
            for group in answer["logGroups"]?.array ?? [] {
                guard let name = group["logGroupName"]?.string else { continue }
                var found = Group(name: name, resource: group["logGroupArn"]?.string ?? group["arn"]?.string ?? "")
                found.logClass = group["logGroupClass"]?.string ?? ""
                found.created = group["creationTime"]?.integer
                found.retention = group["retentionInDays"]?.integer?.saturatingMultiply(by: 86_400_000)
                groups.append(found)
            }
            page = answer["nextToken"]?.string
        } while page != nil
        return groups
    }
}
