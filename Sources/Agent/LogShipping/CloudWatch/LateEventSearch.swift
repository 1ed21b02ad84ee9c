import AWS
import LogModel

/// Decides which streams of a log group are read again for ``LateEvents``, and how far back. It
/// does no I/O. Times are milliseconds since 1970.
///
/// A writer that was cut off uploads its backlog in order. So a suspect stream is read backwards,
/// in growing ranges, until an event that was stored before. A stream is suspect if it has a late
/// event, has been silent, or has a last ingestion time that no known event explains.
///
/// A single old event between current ones leaves no such trace. For it, all streams whose last
/// ingestion time has moved are read again, as far back as a budget allows.
struct LateEventSearch {
    /// What was found in a range of timestamps.
    struct Finding {
        var count = 0
        /// By stream, its oldest event, and whether that was late and new.
        var oldest: [String: (milliseconds: Int64, isNew: Bool)] = [:]

        mutating func add(_ event: LogsClient.Event, isNew: Bool) {
            count += 1
            guard event.milliseconds < oldest[event.stream]?.milliseconds ?? .max else { return }
            oldest[event.stream] = (event.milliseconds, isNew)
        }
    }

    /// Reads some streams, and stops after the page that exceeds a number of events.
    /// It returns nil if the agent stops.
    typealias Reader = (_ streams: [String], ClosedRange<Int64>, _ eventsMax: Int) throws(AWSError)
        ->
        Finding?

    private struct Stream {
        var newestEvent = Int64.min
        /// The latest arrival that an event or a search has accounted for.
        var explainedUntil = Int64.min
        var lastIngestion = Int64.min
        var touchedAt: Int64 = 0
    }

    /// Where the final pass stood when a stream became suspect, first and last.
    private struct Suspicion {
        var first: Int64
        var last: Int64
    }

    /// CloudWatch rejects older events.
    static let ageMax: Int64 = 14 * 86_400_000
    private static let depths: [Int64] = [600_000, 3_600_000, 21_600_000, 129_600_000, ageMax]
    /// The budget counts events, and so many for each request.
    private static let requestCost = 100
    private static let budgetPerSearch = 300
    private static let budgetMax = 5000

    private var streams: [String: Stream] = [:]
    private var suspects: [String: Suspicion] = [:]
    private var moved: Set<String> = []
    private var budget = LateEventSearch.budgetMax

    /// Observes an event that a regular pass has read.
    mutating func note(_ event: LogsClient.Event, isLate: Bool, final: Int64) {
        var stream = streams[event.stream] ?? Stream()
        if isLate || stream.newestEvent < final { suspect(event.stream, final: final) }
        stream.newestEvent = max(stream.newestEvent, event.milliseconds)
        stream.explainedUntil = max(stream.explainedUntil, event.ingested)
        stream.touchedAt = final
        streams[event.stream] = stream
    }

    /// Observes a stream of a listing.
    mutating func note(_ listed: LogsClient.Stream, arrivedFrom: Int64, final: Int64) {
        guard let ingestion = listed.lastIngestion, ingestion >= arrivedFrom else { return }
        var stream = streams[listed.name] ?? Stream()
        stream.touchedAt = final
        defer { streams[listed.name] = stream }
        // Such as each new stream of a Lambda function.
        if let first = listed.firstEvent, first >= final, stream.lastIngestion == .min,
            ingestion <= stream.explainedUntil
        {
            suspects[listed.name] = nil
        }
        guard ingestion > stream.lastIngestion else { return }
        stream.lastIngestion = ingestion
        moved.insert(listed.name)
        if ingestion > stream.explainedUntil { suspect(listed.name, final: final) }
        stream.explainedUntil = max(stream.explainedUntil, ingestion)
    }

    private mutating func suspect(_ name: String, final: Int64) {
        suspects[name, default: Suspicion(first: final, last: final)].last = final
    }

    /// Searches before `final`. Returns false if the agent stops first.
    mutating func run(final: Int64, _ read: Reader) throws(AWSError) -> Bool {
        for (end, names) in Dictionary(grouping: suspects.keys.sorted(), by: { suspects[$0]?.last })
        {
            for part in Self.parts(of: names) {
                guard try search(suspects: part, before: end ?? final, read) else { return false }
                for name in part { suspects[name] = nil }
            }
        }
        budget = min(budget + Self.budgetPerSearch, Self.budgetMax)
        for part in Self.parts(of: moved.sorted()) where budget > 0 {
            for range in Self.ranges(before: final) where budget > 0 {
                guard let finding = try read(part, range, budget) else { return false }
                budget -= Self.requestCost + finding.count
            }
            moved.subtract(part)
        }
        streams = streams.filter { final - $0.value.touchedAt < LateEvents.memory }
        moved = moved.filter { streams[$0] != nil }
        return true
    }

    private func search(suspects names: [String], before end: Int64, _ read: Reader)
        throws(AWSError)
        -> Bool
    {
        var open = names
        for range in Self.ranges(before: end) where !open.isEmpty {
            guard let finding = try read(open, range, .max) else { return false }
            open.removeAll { name in
                guard let oldest = finding.oldest[name], !oldest.isNew else { return false }
                return oldest.milliseconds < suspects[name]?.first ?? .max
            }
        }
        return true
    }

    /// The latest first.
    private static func ranges(before end: Int64) -> [ClosedRange<Int64>] {
        zip([0] + depths, depths).map { near, far in end - far...end - near - 1 }
    }

    private static func parts(of names: [String]) -> [[String]] {
        stride(from: 0, to: names.count, by: LogsClient.streamsMax).map {
            Array(names[$0...].prefix(LogsClient.streamsMax))
        }
    }
}
