import LogEngine
import LogModel
import LogQL
import ServerConfig

/// The optimizations for charts of series. None changes a result.
enum SeriesReading {
    /// The smallest copy of the series that has all samples of the running query.
    @TaskLocal static var part = InternalTenant.series

    /// The tenants with a copy of the samples in the last five minutes of each period, the smallest first.
    static let copies: [(part: InternalTenant, period: Int64)] = [(.sixHourEnds, 6 * hour), (.hourEnds, hour)]

    private static let hour: Int64 = 3600 * .nanosecondsPerSecond
    private static let copiedLength: Int64 = 300 * .nanosecondsPerSecond

    /// Like a window, the five minutes include their end and not their start.
    static func isCopied(_ time: Timestamp, period: Int64) -> Bool {
        let elapsed = (time % period + period) % period
        return elapsed == 0 || elapsed > period - copiedLength
    }

    static func part(for request: MetricQueryRequest) -> InternalTenant {
        let aggregations = request.query.rangeAggregations
        guard !request.plain, aggregations.allSatisfy({ $0.range <= copiedLength && $0.log.wholeRangeStage == nil }) else { return .series }
        return copies.first { copy in request.step % copy.period == 0 && aggregations.allSatisfy { $0.offset % copy.period == 0 } }?.part
            ?? .series
    }
}
