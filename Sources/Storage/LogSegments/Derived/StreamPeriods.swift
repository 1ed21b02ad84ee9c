import LogModel

/// When the streams of a label summary have entries (docs/format/summary.md).
public struct StreamPeriods: Sendable, Equatable {
    /// The entries of a stream in segments that follow each other without a pause.
    public struct Period: Sendable, Equatable {
        public var first: Timestamp
        public var last: Timestamp
        public var rows: Int

        public init(first: Timestamp, last: Timestamp, rows: Int) {
            self.first = first
            self.last = last
            self.rows = rows
        }

        /// Returns nil if there is a pause between the two.
        public func joined(with other: Period) -> Period? {
            let pause = max(first, other.first).saturatingSubtract(min(last, other.last))
            guard pause < StreamPeriods.pauseMin else { return nil }
            return Period(
                first: min(first, other.first), last: max(last, other.last), rows: rows + other.rows
            )
        }
    }

    private static let pauseMin = 120 * Timestamp.nanosecondsPerSecond

    /// By the number of the stream. Its periods may overlap.
    public let streams: [[Period]]

    public init(streams: [[Period]]) { self.streams = streams }

    init(_ reader: inout ByteReader, streams count: Int, memory: Reservation) throws {
        try memory.reserve(48 * count + 8 * reader.left)
        var streams: [[Period]] = []
        for _ in 0..<count {
            var periods: [Period] = []
            for _ in 0..<(try reader.elementCount()) {
                let period = try Period(
                    first: reader.int64(), last: reader.int64(), rows: reader.wholeNumber())
                guard period.first <= period.last, period.rows < 1 << 48 else {
                    throw FormatError(.invalid("a period of the label summary"), at: reader.offset)
                }
                periods.append(period)
            }
            streams.append(periods)
        }
        self.streams = streams
    }

    var memoryBytes: Int { streams.reduce(0) { $0 + 48 + $1.count * MemoryLayout<Period>.stride } }

    func encode(_ out: inout [UInt8]) {
        for periods in streams {
            out.append(varint: periods.count)
            for period in periods {
                out.append(int64: period.first)
                out.append(int64: period.last)
                out.append(varint: period.rows)
            }
        }
    }
}
