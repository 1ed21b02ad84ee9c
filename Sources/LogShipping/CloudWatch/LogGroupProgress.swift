import AWS
import LogModel

/// What of a log group is stored. All times are AWS' milliseconds since 1970.
///
/// An event has two: its own, by which AWS finds it, and that of its arrival, which is later. So each look begins well before the last one
/// ended, and who arrived when tells old from new:
///
///     ── stored ──┤ settled      those who arrived later and are stored are known by name
///                 ├── a ── b ── c ──→
///
/// A long way back is gone in steps, each of which is stored before the next.
struct LogGroupProgress: Equatable {
    /// Whoever arrived before is stored, or was not asked for.
    private(set) var settled: Int64
    /// The latest arrival so far.
    private var newest: Int64
    /// When those arrived that are stored and came after ``settled``, by identifier.
    private var seen: [String: Int64] = [:]
    /// On a long way: up to which of the events' own times all is stored, and what ``settled`` becomes at its end.
    private var way: Way?

    private struct Way: Equatable {
        var position: Int64
        var settles: Int64
        var step = LogGroupProgress.stepMin
        /// Found in this step, and not to be met again behind it.
        var passed: [String] = []

        var isAtEnd: Bool { position >= settles }
    }

    /// An event can be found so long after its arrival, at the latest; a clock that is wrong by more cannot sign.
    private static let settleTime: Int64 = 60_000
    private static let clockFault: Int64 = 360_000
    private static let wayMin: Int64 = 3_600_000
    private static let stepMin: Int64 = 60_000
    /// A step with fewer events is followed by a longer one.
    private static let stepEvents = 10_000

    /// - Parameter start: events that arrived before are not wanted.
    init(start: Int64) { (settled, newest) = (start, start) }

    /// Which of the events' own times to ask for; `to` nil: there is no end.
    mutating func look(now: Int64, lookBack: Int64) -> (from: Int64, to: Int64?) {
        if way == nil, now - settled > Self.wayMin + Self.clockFault {
            way = Way(position: settled - lookBack, settles: now - Self.clockFault)
        }
        guard let way else { return (settled - lookBack, nil) }
        return (way.position, way.isAtEnd ? nil : way.position + way.step - 1)
    }

    /// Whether an event is to be sent, which it is then.
    mutating func take(_ event: LogsClient.Event) -> Bool {
        guard event.ingested >= settled else { return false }
        if event.identifier.isEmpty { return true }
        guard seen.updateValue(event.ingested, forKey: event.identifier) == nil else { return false }
        if let way, event.ingested < way.settles { self.way?.passed.append(event.identifier) }
        return true
    }

    /// All that the look has found is stored.
    ///
    /// - Parameter latest: when the last of them arrived.
    /// - Returns: whether the next look should follow at once.
    mutating func finish(found: Int, latest: Int64) -> Bool {
        defer { newest = max(newest, latest) }
        guard var way else {
            // Whoever arrived well before the look before had ended was there in this one.
            settled = max(settled, newest - Self.settleTime)
            seen = seen.filter { $0.value >= settled }
            return false
        }
        if way.isAtEnd {
            settled = way.settles
            seen = seen.filter { $0.value >= settled }
            self.way = nil
            return false
        }
        for name in way.passed { seen[name] = nil }
        way.passed = []
        way.position += way.step
        way.step = found < Self.stepEvents ? min(2 * way.step, Self.wayMin) : max(way.step / 2, Self.stepMin)
        self.way = way
        return true
    }

    init?(_ value: JSONValue) {
        guard let settled = value["settled"]?.integer, let newest = value["newest"]?.integer else { return nil }
        (self.settled, self.newest) = (settled, newest)
        for (name, time) in value["seen"]?.object ?? [] { seen[name] = time.integer }
        if let position = value["way"]?[0]?.integer, let settles = value["way"]?[1]?.integer {
            way = Way(position: position, settles: settles)
        }
        let times = [settled, newest, way?.position ?? 0, way?.settles ?? 0]
        guard times.allSatisfy({ Timestamp(unixMilliseconds: $0) != nil }) else { return nil }
    }

    var json: JSONValue {
        func number(_ value: Int64) -> JSONValue { .number("\(value)") }
        var members: [(name: String, value: JSONValue)] = [
            ("settled", number(settled)), ("newest", number(newest)),
            ("seen", .members(seen.sorted { $0.key < $1.key }.map { ($0.key, number($0.value)) })),
        ]
        if let way { members.append(("way", .array([number(way.position), number(way.settles)]))) }
        return .members(members)
    }
}
