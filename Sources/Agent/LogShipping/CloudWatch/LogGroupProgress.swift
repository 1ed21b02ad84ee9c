import AWS
import LogModel

/// Which events of a log group are stored, and what to request next. Times are milliseconds since 1970.
///
/// CloudWatch finds events by their own timestamps, but they may arrive minutes later. So three passes cross each time range, each only
/// once, and no event is downloaded more than three times:
///
///     ── complete ──┤ final      look_back and a minute behind the clock
///                   ├────────┤ second      30 seconds behind, for the usual delays
///                   ├────────────────┤ first      after the newest event, at every poll
struct LogGroupProgress: Equatable {
    enum Pass: CaseIterable { case final, second, first }

    /// Events that arrived earlier are not wanted, or were stored by a version that recorded arrival times.
    private let arrivedFrom: Int64
    /// Where each pass continues.
    private(set) var final: Int64
    private var second: Int64
    private var first: Int64
    /// The timestamps of the stored events from ``final`` on, by a hash of their ID.
    private var seen: [UInt64: Int64] = [:]
    /// The longest range of one request, which adapts to the number of events.
    private var step = 15 * LogGroupProgress.minute

    private static let minute: Int64 = 60_000
    /// An event can be found at most this long after its arrival.
    private static let indexingDelay = minute
    private static let secondDelay: Int64 = 30_000
    private static let stepEvents = 100_000

    init(arrivedFrom: Int64, final: Int64) { (self.arrivedFrom, self.final, second, first) = (arrivedFrom, final, final, final) }

    /// The timestamps to request; nil if the pass is not due. Until the final pass has caught up, it is the only one.
    func range(_ pass: Pass, now: Int64, lookBack: Int64) -> ClosedRange<Int64>? {
        let complete = Self.complete(at: now, lookBack: lookBack)
        switch pass {
        case .final: return complete - final >= Self.minute ? final...min(complete, final + step) - 1 : nil
        case _ where complete - final >= Self.minute: return nil
        case .second: return now - second >= 2 * Self.secondDelay ? second...now - Self.secondDelay - 1 : nil
        case .first: return first <= now ? first...now : nil
        }
    }

    /// Whether it has passed the time at which it began.
    var hasAdvanced: Bool { final > arrivedFrom }

    /// Whether the first pass begins where the second would, because it has found no later event.
    var isSecondPassCovered: Bool { first == second }

    /// Returns the event's hash if it is new.
    mutating func take(_ event: LogsClient.Event) -> UInt64? {
        guard event.ingested >= arrivedFrom else { return nil }
        let hash = Self.hash(event)
        return seen.updateValue(event.milliseconds, forKey: hash) == nil ? hash : nil
    }

    /// Records that all events of a range are stored.
    ///
    /// - Parameters:
    ///   - newest: the latest timestamp among the `found` events.
    ///   - complete: by AWS' clock, no more events with an earlier timestamp than this can arrive in time.
    mutating func finish(_ pass: Pass, _ range: ClosedRange<Int64>, found: Int, newest: Int64?, complete: Int64) {
        switch pass {
        case .first: if let newest { first = max(first, min(newest, range.upperBound) + 1) }
        case .second: second = range.upperBound + 1
        case .final:
            final = max(final, min(range.upperBound + 1, complete))
            seen = seen.filter { $0.value >= final }
            step = found < Self.stepEvents ? min(2 * step, 60 * Self.minute) : max(step / 2, Self.minute)
        }
        second = max(second, final)
        first = max(first, second)
    }

    static func complete(at now: Int64, lookBack: Int64) -> Int64 { now - lookBack - indexingDelay }

    /// Remembers events that were stored before a restart, and have timestamps up to `newest`.
    mutating func restore(_ hashes: [UInt64], newest: Int64) { if newest >= final { for hash in hashes { seen[hash] = newest } } }

    static func hash(_ event: LogsClient.Event) -> UInt64 {
        hash(event.identifier.isEmpty ? "\(event.stream) \(event.milliseconds) \(event.message)" : event.identifier)
    }

    static func hash(_ identifier: String) -> UInt64 {
        CryptoHash.sha256.digest(Array(identifier.utf8)).prefix(8).reduce(0) { $0 << 8 | UInt64($1) }
    }

    /// Continues the other passes, which otherwise begin again at ``final``.
    mutating func resume(second: Int64, first: Int64) {
        self.second = max(final, second)
        self.first = max(self.second, first)
    }

    var json: JSONValue { .array([arrivedFrom, final, second, first].map { .number("\($0)") }) }
}
