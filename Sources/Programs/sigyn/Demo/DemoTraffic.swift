import Glibc
import LogModel

/// One composed line with the labels of its stream.
struct DemoEvent {
    var labels: [Label]
    var time: Timestamp
    var line: String
    var metadata: [Label]

    var isWarningOrError: Bool {
        (labels + metadata).contains { $0.name.hasSuffix("level") && ["warn", "error", "fatal"].contains($0.value) }
    }
}

/// Composes the logs of a small web shop: its services, its load balancer and its content network.
///
/// A request leaves one line with each of them, all with the same trace id. For five minutes of every half hour, the
/// payments service runs out of database connections, so that there is something to find.
struct DemoTraffic {
    private var random: DemoRandom
    private let linesPerSecond: Double
    var story: DemoStory?
    /// Lines that one request, or one job of the worker, leaves on average.
    private static let linesPerRequest = 2.8

    /// - Parameter linesPerSecond: about so many lines for each second of composed time.
    init(seed: UInt64, linesPerSecond: Double) {
        random = DemoRandom(seed: seed)
        self.linesPerSecond = linesPerSecond
    }

    /// The lines of a stretch of time, grouped by stream, each stream in order of time.
    mutating func batches(_ range: TimeRange, where isIncluded: (DemoEvent) -> Bool = { _ in true }) -> [StreamBatch] {
        var streams: [Labels: [DemoEvent]] = [:]
        for event in events(range) where isIncluded(event) { streams[Labels(event.labels), default: []].append(event) }
        return streams.map { labels, events in
            var batch = StreamBatch(labels: labels)
            for event in events.sorted(by: { $0.time < $1.time }) {
                batch.entries.append(time: event.time, line: event.line, metadata: event.metadata)
            }
            return batch
        }
    }

    private mutating func events(_ range: TimeRange) -> [DemoEvent] {
        var events: [DemoEvent] = []
        let perNanosecond = linesPerSecond / DemoTraffic.linesPerRequest / 1e9
        var time = range.start
        while true {
            // The time to the next request: exponential, as independent visitors come.
            let gap = -DemoTraffic.logarithm(Double.random(in: 1e-9..<1, using: &random)) / perNanosecond
            guard gap < Double(range.end - time) else { return story?.complete(events, in: range) ?? events }
            time += Int64(gap)
            if random.happens(0.1) {
                events.append(ApplicationLines.worker(at: time, &random))
                continue
            }
            let isTrouble = DemoTraffic.isTrouble(time) && story?.isTelling(at: time) != true
            var request = DemoRequest(at: time, duringIncident: isTrouble, &random)
            let hasBadCoupon = story?.affect(&request, &random) == true
            events.append(AccessLines.contentNetwork(request, &random))
            if request.isCached { continue }
            events.append(AccessLines.loadBalancer(request, &random))
            if request.isPartOfIncident {
                events.append(ApplicationLines.poolExhausted(request, &random))
                if random.happens(0.3) { events.append(UnstructuredLines.connectionRefused(at: time, &random)) }
            } else if request.service == "checkout" {
                if request.duration > 0.15 { events.append(UnstructuredLines.slowStatement(of: request, &random)) }
                if request.status == 200 { events.append(UnstructuredLines.shipment(at: time, &random)) }
            }
            if hasBadCoupon { events.append(ApplicationLines.couponFailed(request, &random)) }
            events += ApplicationLines.answered(request, &random)
        }
    }

    private static func isTrouble(_ time: Timestamp) -> Bool {
        (time / Timestamp.nanosecondsPerSecond / 60) % 30 < 5
    }

    private static func logarithm(_ x: Double) -> Double { Glibc.log(x) }
}
