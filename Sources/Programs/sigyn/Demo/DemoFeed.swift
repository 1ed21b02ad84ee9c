import Glibc
import LogModel
import ServerSupport

/// Pushes composed logs: the last hour first, then what happens now, like an agent that never ends.
struct DemoFeed {
    var traffic: DemoTraffic
    let clock: WallClock
    let push: ([StreamBatch]) throws -> Void
    private(set) var lines = 0

    /// Stretches of composed time that become one push.
    private static let historyStep: Int64 = 300 * Timestamp.nanosecondsPerSecond

    /// Pushes the warnings and errors of an hour two days ago, so that the usual errors do not count as new.
    mutating func pushEarlierErrors() throws {
        let start = clock.now() - 2 * 86_400 * Timestamp.nanosecondsPerSecond
        try send(traffic.batches(TimeRange(start: start, end: start + 3600 * Timestamp.nanosecondsPerSecond), where: \.isWarningOrError))
    }

    /// Pushes the hour before now; returns where it ended.
    mutating func pushLastHour() throws -> Timestamp {
        let end = clock.now()
        var start = end - 3600 * Timestamp.nanosecondsPerSecond
        while start < end {
            var next = min(end, start + DemoFeed.historyStep)
            if let beginning = traffic.story?.beginning, beginning > start { next = min(next, beginning) }
            try send(traffic.batches(TimeRange(start: start, end: next)))
            start = next
        }
        return end
    }

    /// Pushes what happens from `start` on, about once a second, until the process is stopped.
    mutating func pushLive(from start: Timestamp) throws -> Never {
        var start = start
        while true {
            sleep(1)
            let now = clock.now()
            // The clock may be set back: nothing happens until it is where it was.
            guard now > start else { continue }
            try send(traffic.batches(TimeRange(start: start, end: now)))
            start = now
        }
    }

    private mutating func send(_ batches: [StreamBatch]) throws {
        if batches.isEmpty { return }
        do { try push(batches) } catch { throw CommandFailure(sentence: "cannot push the demo logs: \(error)") }
        lines += batches.reduce(0) { $0 + $1.entries.count }
    }
}
