import LogEngine
import LogModel

/// Equal steps over whole minutes, which the outcome summary serves without reading a block.
public struct ServiceGrid: Sendable {
    static let minute = 60 * Int64.nanosecondsPerSecond
    private static let stepMinutes: [Int64] = [1, 2, 5, 10, 15, 30, 60, 120, 180, 360, 720, 1440]

    /// The first and the last step may reach beyond it.
    public let time: TimeRange
    public let origin: Timestamp
    public let step: Int64

    public init(_ asked: TimeRange, stepsMax: Int64) {
        let start = asked.start - asked.start % Self.minute
        let minutes = max(1, (asked.end - start).ceilDivided(by: Self.minute))
        let least = minutes.ceilDivided(by: stepsMax)
        step =
            Self.minute
            * (Self.stepMinutes.first { $0 >= least } ?? least.ceilDivided(by: 1440) * 1440)
        time = TimeRange(start: start, end: start + minutes * Self.minute)
        origin = start - start % step
    }

    public var count: Int { Int((time.end - origin).ceilDivided(by: step)) }

    public func start(of index: Int) -> Timestamp { max(time.start, origin + Int64(index) * step) }
}
