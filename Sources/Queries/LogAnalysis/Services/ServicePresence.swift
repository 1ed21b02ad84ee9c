import LogModel
import LogScan

/// When a service has logged, as the indexes of its segments tell without a line being read.
public struct ServicePresence: Sendable {
    private static let minute = 60 * Int64.nanosecondsPerSecond
    private static let silenceMin = 5 * minute
    /// AWS delivers its logs up to an hour late.
    private static let lateSilenceMin = 90 * minute
    /// A silence is a stop if the service would have logged so many lines in it.
    private static let missingLinesMin: Int64 = 20
    private static let periodsMax = 4096

    public private(set) var lines = 0
    public private(set) var lastLine = Timestamp.min
    private var periods: [TimeRange] = []
    private var isFromAWS = false

    public init() {}

    public mutating func add(lines: Int, first: Timestamp, last: Timestamp, of stream: Labels) {
        self.lines += lines
        lastLine = max(lastLine, last)
        isFromAWS = isFromAWS || stream["job"]?.hasPrefix("aws_") == true
        let period = TimeRange(first: first, last: last)
        if let previous = periods.last, Self.areClose(previous, period) {
            periods[periods.count - 1].start = min(previous.start, period.start)
            periods[periods.count - 1].end = max(previous.end, period.end)
            return
        }
        periods.append(period)
        if periods.count > Self.periodsMax { periods = Array(joined.suffix(Self.periodsMax / 2)) }
    }

    /// The many streams of a service mostly log at the same time. A pause of a minute is no silence.
    private static func areClose(_ a: TimeRange, _ b: TimeRange) -> Bool {
        max(a.start, b.start).saturatingSubtract(min(a.end, b.end)) <= minute
    }

    public var memoryBytes: Int { 512 + 2 * periods.count * MemoryLayout<TimeRange>.stride }

    private var joined: [TimeRange] {
        periods.sorted { $0.start < $1.start }.reduce(into: []) { all, period in
            guard let last = all.last, period.start <= last.end else { return all.append(period) }
            all[all.count - 1].end = max(last.end, period.end)
        }
    }

    /// Whether it logged steadily, and has now been silent for longer than it usually pauses.
    ///
    /// - Parameter pauses: further ones that are known. A segment hides those within it.
    func hasStopped(at now: Timestamp, pauses: [Int64]) -> Bool {
        let active = joined
        let span = lastLine.saturatingSubtract(active.first?.start ?? lastLine)
        guard span >= Self.silenceMin, lines >= Self.missingLinesMin else { return false }
        let between = zip(active, active.dropFirst()).map { $1.start.saturatingSubtract($0.end) }
        let usualPause = [between, pauses].map { known -> Int64 in
            let longest = known.sorted(by: >)
            // One long pause is an earlier outage, unless the service mostly pauses.
            return longest.first { $0 > span / 2 } ?? longest.dropFirst().first ?? 0
        }
        let allowed = [
            isFromAWS ? Self.lateSilenceMin : Self.silenceMin,
            (span / Int64(lines)).saturatingMultiply(by: Self.missingLinesMin),
            (usualPause.max() ?? 0).saturatingMultiply(by: 2),
        ]
        return now.saturatingSubtract(lastLine) > allowed.max() ?? 0
    }
}
