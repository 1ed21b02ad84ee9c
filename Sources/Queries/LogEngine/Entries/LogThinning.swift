import LogModel

/// Which entries a log query with an `interval` sends, and what it reads for them: a pure value that sees only times.
///
/// Loki cuts the time of a query into hours and asks each for `limit` entries before any is left out, so a day at one line an hour has 24 of
/// them at whatever limit, and the last three lines of one hour may leave a single one. The same here, with hours counted from where the
/// answer begins.
struct LogThinning {
    private static let hour: UInt64 = 3_600_000_000_000

    private let time: TimeRange
    private let limit: Int
    private let interval: UInt64
    private let isForward: Bool
    /// All distances are nanoseconds from where the answer begins.
    private var lastSent: UInt64?
    private var sent = 0
    /// Where more may be found to send.
    private(set) var rest: TimeRange

    init(_ request: LogQueryRequest) {
        time = request.time
        limit = request.limit
        interval = UInt64(clamping: request.interval)
        isForward = request.direction == .forward
        rest = request.time
    }

    /// Whether the first `limit` entries of `time` are all that is looked at.
    static func isOneHour(_ time: TimeRange) -> Bool { length(time) <= hour }

    // The end of a time range is not before its start, so that the difference of the two fits, whatever they are.
    private static func length(_ time: TimeRange) -> UInt64 { UInt64(bitPattern: time.end &- time.start) }

    private func distance(_ time: Timestamp) -> UInt64 {
        UInt64(bitPattern: isForward ? time &- self.time.start : self.time.end &- 1 &- time)
    }

    /// - Parameter times: of the first `limit` entries of `rest`, or of all of them where there are fewer.
    /// - Returns: which of them are sent.
    mutating func choose(from times: [Timestamp]) -> [Int] {
        let distances = times.map(distance)
        var known = distances.count
        var next: UInt64?
        if let first = distances.first, let last = distances.last, distances.count >= limit {
            // More may follow. Of the hour that the last one lies in only a beginning is known, unless all lie there.
            let (begun, reached) = (first / Self.hour, last / Self.hour)
            next = max(begun + 1, reached)
            if reached > begun { known = distances.firstIndex { $0 / Self.hour == reached } ?? known }
        }
        var chosen: [Int] = []
        for index in 0..<known where sent < limit {
            if let lastSent, distances[index] - lastSent < interval { continue }
            lastSent = distances[index]
            sent += 1
            chosen.append(index)
        }
        rest = sent < limit ? next.flatMap(from) ?? Self.nothing : Self.nothing
        return chosen
    }

    private static let nothing = TimeRange(start: 0, end: 0)

    /// The time from an hour on, or from the first one in which an entry may be sent; nil behind the end.
    private func from(hour: UInt64) -> TimeRange? {
        let (earliest, isNever) = (lastSent ?? 0).addingReportingOverflow(lastSent == nil ? 0 : interval)
        let (begin, isBehind) = max(hour, earliest / Self.hour).multipliedReportingOverflow(by: Self.hour)
        guard !isNever, !isBehind, begin < Self.length(time) else { return nil }
        let step = Int64(bitPattern: begin)
        return isForward ? TimeRange(start: time.start &+ step, end: time.end) : TimeRange(start: time.start, end: time.end &- step)
    }
}
