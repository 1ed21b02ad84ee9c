import AWS
import Delivery
import LogModel

/// Reads the objects that a queue's messages announce. A message is deleted once every line of its objects is stored.
final class QueueSource: Source {
    private let options: QueueOptions
    private let queue: SQSClient
    private let fetcher: ObjectFetcher
    private let metrics: Metrics
    private let world: World
    private let name: String
    private let ledger: Ledger
    private let isDelivered: @Sendable () -> Bool

    init(_ options: QueueOptions, _ place: SourcePlace) throws {
        let flow = place.flow
        isDelivered = place.isDelivered
        self.options = options
        let clients = try AWSClients(options.aws, queueURL: options.queueURL)
        queue = try clients.queue(options.queueURL)
        fetcher = ObjectFetcher(clients.s3, reader: ObjectReader(options.format, flow: flow, lineBytesMax: place.lineBytesMax))
        metrics = flow.metrics
        world = flow.world
        name = flow.name
        ledger = flow.batcher.ledger
    }

    private var isOver: Bool { fetcher.reader.lines.flow.isOver }
    private var health: SourceHealth { fetcher.reader.lines.flow.health }

    /// Works until the agent stops.
    func run() {
        var failures = 0
        while !isOver {
            do throws(AWSError) {
                // Short waits: a stop must not take twenty seconds.
                let messages = try queue.receive(
                    count: 10, waitSeconds: min(options.waitSeconds, 5), visibilitySeconds: options.visibilitySeconds)
                failures = 0
                health.record(.discovery, of: options.queueURL, nil)
                if !messages.isEmpty { work(messages) }
            } catch {
                failures += 1
                health.record(.discovery, of: options.queueURL, SourceProblem(aws: error, needs: "sqs:ReceiveMessage"))
                metrics.add("logship_sqs_failures_total", [("source", name)])
                world.say("source \(name): \(error)")
                let pause = RetryPolicy.unlimited(baseSeconds: 1, capSeconds: 60).pauseSeconds(
                    afterFailures: failures, retryAfter: error.retryAfterSeconds, random: world.random())
                let end = world.clock.now() + Int64(pause * 1e9)
                while !isOver && world.clock.now() < end { OwnThread.sleep(seconds: 0.1) }
            }
        }
    }

    private func work(_ messages: [SQSMessage]) {
        metrics.add("logship_sqs_received_total", [("source", name)], messages.count)
        let heartbeat = Heartbeat(
            messages, queue: queue, visibilitySeconds: options.visibilitySeconds, metrics: metrics, world: world, name: name)
        defer { heartbeat.stop() }
        var done: [(message: SQSMessage, objects: [FetchedObject])] = []
        for message in messages {
            if isOver { break }
            if message.receiveCount > options.receivesMax {
                // The queue's own rule takes it aside.
                metrics.add("logship_sqs_given_up_total", [("source", name)])
                heartbeat.done(message)
                continue
            }
            guard let objects = read(message) else {
                heartbeat.done(message)
                continue
            }
            done.append((message, objects))
        }
        fetcher.reader.lines.flow.finish()
        // When the agent stops, what was read is still delivered; the delivery says when its time is over.
        guard !fetcher.reader.lines.flow.batcher.isClosed, ledger.settle(unless: isDelivered) else { return }
        // A message with an object that was rejected is left to the queue's redrive policy.
        for (message, objects) in done where fetcher.confirm(objects) == nil {
            do throws(AWSError) {
                try queue.delete(message)
                metrics.add("logship_sqs_deleted_total", [("source", name)])
                health.record(.acknowledgement, of: options.queueURL, nil)
            } catch {
                world.say("source \(name): message \(message.identifier) will be redelivered: \(error)")
                health.record(.acknowledgement, of: options.queueURL, SourceProblem(aws: error, needs: "sqs:DeleteMessage"))
            }
        }
    }

    /// Reads a message's objects; nil when it must come again.
    private func read(_ message: SQSMessage) -> [FetchedObject]? {
        let announcement: S3Announcement
        do throws(S3Announcement.Problem) { announcement = try S3Announcement(parsing: message.body) } catch {
            metrics.add("logship_sqs_unknown_total", [("source", name)])
            world.say("source \(name): message \(message.identifier) is left to the queue's redrive policy: \(error)")
            record(message, SourceProblem("not an S3 notification", remedy: "Send only S3's event notifications to this queue"))
            return nil
        }
        fetcher.reader.lines.flow.ignore(events: announcement.ignored)
        var problem: SourceProblem?
        let fetched = announcement.objects.compactMap { object in fetcher.fetchForAcknowledgement(object) { problem = $0 } }
        if !isOver && !announcement.objects.isEmpty { record(message, problem) }
        return fetched.count == announcement.objects.count ? fetched : nil
    }

    /// A failure lasts if all messages fail, or if one fails again and again.
    private func record(_ message: SQSMessage, _ problem: SourceProblem?) {
        health.record(.read, of: options.queueURL, problem)
        health.record(.read, of: "message \(message.identifier)", problem)
        // Another agent, or the dead-letter queue, has taken a message that does not return.
        if problem == nil { health.forget(.read, after: 3 * Int64(options.visibilitySeconds) * .nanosecondsPerSecond) }
    }
}
