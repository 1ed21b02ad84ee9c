import LogEngine
import LogModel
import LogQL

/// The last five minutes of each hour. Their samples are stored twice, so that a chart with steps of whole hours reads a twelfth of a
/// series, with the same result.
enum HourEnds {
    /// Whether the running query has no window outside of them.
    @TaskLocal static var areEnough = false

    private static let hour: Int64 = 3600 * .nanosecondsPerSecond
    private static let length: Int64 = 300 * .nanosecondsPerSecond

    /// Like a window, they include their end and not their start.
    static func contain(_ time: Timestamp) -> Bool {
        let sinceHour = (time % hour + hour) % hour
        return sinceHour == 0 || sinceHour > hour - length
    }

    static func suffice(for request: MetricQueryRequest) -> Bool {
        guard !request.plain, request.step % hour == 0 else { return false }
        return request.query.rangeAggregations.allSatisfy { aggregation in
            aggregation.range <= length && aggregation.offset % hour == 0 && aggregation.log.wholeRangeStage == nil
        }
    }
}
