import AWS
import LogModel
import LogParsing
import Synchronization

/// Reads Lambda events, one at a time, until their lines are stored: CloudWatch Logs subscriptions, Kinesis records, and notifications of
/// S3 objects from S3, SNS, SQS or EventBridge.
final class LambdaSession: @unchecked Sendable {
    // Sendable: one thread at a time runs `handle`; the other methods use only `delivery` and `isAbandoned`.
    enum Outcome: Sendable {
        /// - Parameter failed: the items of a batch that Lambda must retry; nil for other events.
        case done(_ failed: [String]?)
        case failed(String)
    }

    /// A notification of objects.
    private struct Message {
        var identifier: String
        /// Whether all of its objects were read.
        var isRead: Bool
        var objects: [FetchedObject] = []
    }

    private final class Flag: Sendable {
        let value = Atomic(false)
    }

    private let delivery: Delivery
    private let name: String
    private let fetcher: ObjectFetcher
    private let isAbandoned = Flag()
    /// Why the first item of the current event failed.
    private var firstFailure: String?

    init(_ config: ShipConfig, world: World, place: AWSPlace) throws {
        var source = SourceOptions(name: "lambda", kind: LambdaOptions())
        source.labels = config.labels
        source = config.sources.first { $0.kind is LambdaOptions } ?? source
        name = source.name
        delivery = try Delivery(config.targets, world: world, metrics: Metrics())
        let flow = SourceFlow(
            source, delivery: delivery, limits: config.batch, lineBytesMax: config.lineBytesMax,
            isStopping: { [isAbandoned] in isAbandoned.value.load(ordering: .relaxed) })
        fetcher = ObjectFetcher(
            try AWSClients(place).s3, reader: ObjectReader(source.kind.format, flow: flow, lineBytesMax: flow.readBytesMax))
        delivery.start()
    }

    /// The counts since the last call, for the first target; with several targets also for each.
    func takeCounts() -> JSONValue {
        let counts = delivery.metrics.takeRecords(source: name)
        let targets = delivery.targets.map { (name: $0.options.name, value: (counts[$0.options.name] ?? RecordCounts()).json) }
        return .members((targets.first?.value.object ?? []) + (targets.count > 1 ? [("targets", .members(targets))] : []))
    }

    /// Makes ``handle(_:)`` and the targets' threads end, without waiting for them.
    func abandon() {
        isAbandoned.value.store(true, ordering: .relaxed)
        for target in delivery.targets { target.stop(by: delivery.world.clock.now()) }
    }

    func handle(_ body: [UInt8]) -> Outcome {
        guard let event = try? JSONValue(parsing: body) else { return .failed("the event is not JSON") }
        firstFailure = nil
        fetcher.reader.lines.envelope = Fields()
        let records = event["Records"]?.array ?? []
        let isQueue = records.first?["eventSource"]?.string == "aws:sqs"
        // Objects have tallies of their own.
        let tally = fetcher.reader.lines.flow.beginTally()
        // A subscription's event may begin within a stack trace.
        fetcher.reader.lines.flow.batcher.mayBeJoined = event["awslogs"] != nil
        var messages: [Message] = []
        var failed: [String]?
        if let data = event["awslogs"]?["data"] {
            _ = read(data, "awslogs.data", time: delivery.world.clock.now(), identifier: "")
        } else if isQueue {
            messages = queue(records)
        } else if records.first?["eventSource"]?.string == "aws:kinesis" {
            failed = kinesis(records)
        } else if event["detail-type"]?.string?.hasSuffix("via CloudTrail") == true {
            _ = read(.text(Base64.encoded(Array(event.text.utf8))), "the event", time: delivery.world.clock.now(), identifier: "")
        } else {
            messages = [read(message: "") { () throws(S3Announcement.Problem) in try S3Announcement(event) }]
        }
        fetcher.reader.lines.flow.finish()
        let flow = fetcher.reader.lines.flow
        guard flow.batcher.ledger.settle(unless: flow.isStopping), !flow.isOver else { return .failed("lines were not stored in time") }
        if let failure = tally.failure { return .failed(failure) }
        let failedMessages = confirm(messages, isOrdered: Self.isOrdered(records))
        if isQueue { failed = failedMessages }
        // If nothing could be read the whole event fails: a mapping without ReportBatchItemFailures takes any response for success.
        if let firstFailure, failed == nil || failed?.count == records.count { return .failed(firstFailure) }
        return .done(failed)
    }

    private func fail(_ reason: String) -> Bool {
        delivery.world.say(reason)
        firstFailure = firstFailure ?? reason
        return false
    }

    private static func isOrdered(_ records: [JSONValue]) -> Bool { records.first?["eventSourceARN"]?.string?.hasSuffix(".fifo") ?? false }

    /// Reading a FIFO queue stops at the first failure.
    private func queue(_ records: [JSONValue]) -> [Message] {
        var messages: [Message] = []
        for record in records {
            let identifier = record["messageId"]?.string ?? ""
            if Self.isOrdered(records) && messages.last?.isRead == false {
                messages.append(Message(identifier: identifier, isRead: false))
                continue
            }
            let body = record["body"]?.string ?? ""
            messages.append(read(message: identifier) { () throws(S3Announcement.Problem) in try S3Announcement(parsing: body) })
        }
        return messages
    }

    /// Returns the messages that failed; of a FIFO queue also all after the first.
    private func confirm(_ messages: [Message], isOrdered: Bool) -> [String] {
        var failed: [String] = []
        for message in messages {
            let rejection = fetcher.confirm(message.objects)
            firstFailure = firstFailure ?? rejection
            if !message.isRead || rejection != nil || isOrdered && !failed.isEmpty { failed.append(message.identifier) }
        }
        return failed
    }

    private func kinesis(_ records: [JSONValue]) -> [String] {
        records.compactMap { record in
            let number = record["kinesis"]?["sequenceNumber"]?.string ?? ""
            fetcher.reader.lines.envelope = AWSLabels.kinesis(stream: record["eventSourceARN"]?.string ?? "")
            let arrival = record["kinesis"]?["approximateArrivalTimestamp"].flatMap(Self.time) ?? delivery.world.clock.now()
            // Sequence numbers are unique only within a shard, which the event ID includes.
            return read(record["kinesis"]?["data"], "record \(number)", time: arrival, identifier: record["eventID"]?.string ?? number)
                ? nil : number
        }
    }

    private static func time(_ seconds: JSONValue) -> Timestamp? {
        Double(seconds.text).flatMap { Int64(exactly: ($0 * 1000).rounded(.towardZero)) }.flatMap { Timestamp(unixMilliseconds: $0) }
    }

    private func read(_ base64: JSONValue?, _ what: String, time: Timestamp, identifier: String) -> Bool {
        guard let data = base64?.string.flatMap({ Base64.decoded($0.utf8) }) else {
            fetcher.reader.lines.flow.reject()
            return fail("\(what): invalid base64")
        }
        do { return try fetcher.reader.record(data, time: time, identifier: identifier) } catch { return fail("\(what): \(error)") }
    }

    private func read(message identifier: String, _ announcement: () throws(S3Announcement.Problem) -> S3Announcement) -> Message {
        let announced: S3Announcement
        do { announced = try announcement() } catch {
            return Message(identifier: identifier, isRead: fail("invalid notification: \(error)"))
        }
        fetcher.reader.lines.flow.ignore(events: announced.ignored)
        let objects = announced.objects.compactMap { object in
            fetcher.fetchForAcknowledgement(object) { firstFailure = firstFailure ?? $0.error }
        }
        return Message(identifier: identifier, isRead: objects.count == announced.objects.count, objects: objects)
    }
}
