import LogModel

/// The first and last occurrence of each error in a period (docs/format/summary.md).
public struct ErrorSummary: Sendable {
    public struct Kind: Sendable, Hashable {
        public var stream: Int
        /// Indexes into `texts`.
        public var fingerprint: Int
        public var version: Int
        public var variant: UInt64

        public init(stream: Int, fingerprint: Int, version: Int, variant: UInt64) {
            self.stream = stream
            self.fingerprint = fingerprint
            self.version = version
            self.variant = variant
        }
    }

    public typealias Visitor = (_ period: TimeRange, ErrorSummary) throws(StorageError) -> Void

    /// The lengths of periods in days, descending. A period begins at a multiple of its length.
    public static let lengths: [Int64] = [16, 1]

    public var streams: [Labels] = []
    public var texts: [String] = []
    public var entries: [(kind: Kind, first: Timestamp, last: Timestamp)] = []
    /// By entry, the index into `texts` of its last occurrence's title; empty if they are unknown.
    public var titles: [Int] = []

    public init() {}

    public var memoryBytes: Int {
        streams.reduce(64 * texts.count + 56 * entries.count) { $0 + $1.memoryBytes }
    }

    public static func firstDay(of day: Int64, length: Int64) -> Int64 {
        day - (day % length + length) % length
    }

    /// Returns the period of this length that contains a UTC day.
    public static func period(of day: Int64, length: Int64) -> TimeRange {
        let first = firstDay(of: day, length: length)
        return TimeRange(start: UTCDay.start(first), end: UTCDay.end(first + length - 1))
    }
}
