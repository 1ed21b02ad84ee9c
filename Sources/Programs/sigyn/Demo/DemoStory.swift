import LogModel

/// What happens to the shop shortly before the demo starts: a search becomes slow, and a faulty
/// version of checkout is deployed, which is later rolled back.
struct DemoStory {
    private static let minute = 60 * Int64.nanosecondsPerSecond
    private static let versions = [
        "web": "5.2.0", "catalog": "2.14.1", "checkout": "1.7.3", "payments": "3.0.8",
        "worker": "1.7.3",
    ]
    private static let faultyVersion = "1.8.0"
    private static let slowdown = 8.0
    private static let couponShare = 0.7

    private let slowSince: Timestamp
    private let faulty: TimeRange

    init(start: Timestamp) {
        slowSince = start - 18 * Self.minute
        faulty = TimeRange(start: start - 2 * Self.minute, end: start + 20 * Self.minute)
    }

    /// Whether other trouble at this time would blur the story.
    func isTelling(at time: Timestamp) -> Bool { time >= slowSince && time < faulty.end }

    /// The lines before it are the past, of which no rule should tell.
    var beginning: Timestamp { faulty.start }

    /// Returns whether the request fails because of its coupon.
    func affect(_ request: inout DemoRequest, _ random: inout DemoRandom) -> Bool {
        if request.path == "/api/search" && request.time >= slowSince {
            request.duration *= Self.slowdown
        }
        guard request.service == "checkout", request.method == "POST",
            faulty.contains(request.time), request.status == 200, random.happens(Self.couponShare)
        else { return false }
        request.status = 500
        return true
    }

    /// Adds the lines with which checkout starts, and gives each line its service's version.
    func complete(_ events: [DemoEvent], in range: TimeRange) -> [DemoEvent] {
        let starts = [faulty.start, faulty.end].filter(range.contains).map {
            ApplicationLines.started("checkout", at: $0)
        }
        return (starts + events).map { event in
            let service = event.labels.first { $0.name == "service" }?.value ?? ""
            let isFaulty = service == "checkout" && faulty.contains(event.time)
            guard let version = isFaulty ? Self.faultyVersion : Self.versions[service] else {
                return event
            }
            var event = event
            event.metadata.append(Label("service_version", version))
            return event
        }
    }
}
