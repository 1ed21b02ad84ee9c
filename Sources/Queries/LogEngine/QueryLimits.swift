import LogModel
import LogScan

/// What one query may cost. Zero means no limit, but for `memoryBytes`. The defaults are Loki's where Loki has the limit.
///
/// `timeout` and `memoryBytes` apply where the caller has no ``Budget`` of its own.
public struct QueryLimits: Sendable, Equatable {
    /// `max_query_series`: series in the answer of a metric query.
    public var series = 500
    /// `max_query_bytes_read`: raw bytes of lines in the blocks that the query would read.
    public var bytesRead = 0
    /// `query_timeout`: nanoseconds from admission to the last result.
    public var timeout: Int64 = 60 * Timestamp.nanosecondsPerSecond
    /// Bytes that entries, samples and series of one query may take up at once, as the engine estimates them.
    public var memoryBytes = 512 << 20

    /// The distinct values that the subquery of an `in` may have.
    public var subqueryValues = 100_000

    /// The raw bytes after which a query is cut into another time slice.
    public var sliceBytes = 64 << 30

    /// The minimum that a worker reserves for the block it reads.
    public var workerBytes = 0

    /// Where there are more series than `series`, answers the first of them and a warning in place of an error.
    public var answersPartly = false

    /// Reading that looks as if it were done within so long stays on one thread: others would each make the same labels and series again.
    public var aloneMax = Duration.zero

    /// The query is a rule's: its first evaluation fills the result cache, and one that runs out of time continues in the next.
    public var isRecurring = false

    public init() {}

    func slicing(mayStopEarly: Bool) -> TimeSlicing {
        TimeSlicing(rawBytes: sliceBytes, memoryBytes: TimeSlicing.memoryBytesDefault, firstSegments: mayStopEarly ? 4 : nil)
    }
}
