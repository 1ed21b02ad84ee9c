import LogModel

/// The requests and jobs of a segment: their counts and durations for each stream, name, outcome
/// and minute. It also has the starts of services (docs/format/outcome-summary.md).
public struct OutcomeSummary: Sendable, Equatable {
    /// What the cells of one series have in common, besides their name.
    public struct Key: Sendable, Equatable {
        public var stream: Int
        /// The raw values of LineReading's kind and result.
        public var kind: UInt8
        public var result: UInt8
        /// Whether the names were left out, because the stream has too many.
        public var isOverflow = false

        public static let kindCount: UInt8 = 3
        public static let resultCount: UInt8 = 4

        public init(stream: Int, kind: UInt8, result: UInt8, isOverflow: Bool = false) {
            self.stream = stream
            self.kind = kind
            self.result = result
            self.isOverflow = isOverflow
        }
    }

    public struct Series: Sendable, Equatable {
        public var key: Key
        /// Indexes into `cells`, whose slots ascend. It is not empty.
        public var cells: Range<Int>

        public init(_ key: Key, cells: Range<Int>) {
            self.key = key
            self.cells = cells
        }
    }

    public struct Cell: Sendable, Equatable {
        public var slot: MinuteSlot
        public var rows: UInt32
        /// The durations of those rows that have one.
        public var durations: DurationHistogram.Place

        @inlinable
        public init(slot: MinuteSlot, rows: UInt32, durations: DurationHistogram.Place) {
            self.slot = slot
            self.rows = rows
            self.durations = durations
        }
    }

    /// A segment whose summary would take more memory has none. A small server has a lower limit.
    public static let memoryBytesMax = 64 << 20

    /// Those of one stream are adjacent.
    public var series: [Series] = []
    /// By series, in UTF-8; empty if it is unknown.
    public var names = ByteTexts()
    public var cells: [Cell] = []
    /// The encoded histograms.
    public var bins: [UInt8] = []
    public var startList = StartList()

    public init() {}

    public var memoryBytes: Int {
        let seriesBytes = series.count * MemoryLayout<Series>.stride + names.memoryBytes
        return seriesBytes + cells.count * MemoryLayout<Cell>.stride + bins.count
            + startList.memoryBytes
    }

    /// - Parameter choose: returns the new number of a stream, and a time that the slots have to
    ///   overlap; nil drops the stream.
    public func selecting(
        _ choose: (_ stream: Int) -> (stream: Int, time: TimeRange)?
    ) -> OutcomeSummary {
        var selected = self
        selected.series = []
        selected.names = ByteTexts()
        selected.startList = startList.selecting(choose)
        for (number, var kept) in series.enumerated() {
            guard let (stream, time) = choose(kept.key.stream) else { continue }
            kept.key.stream = stream
            kept.cells = cells(of: kept, overlapping: time)
            if kept.cells.isEmpty { continue }
            selected.series.append(kept)
            names.withBytes(number) { selected.names.append($0) }
        }
        return selected
    }

    func cells(of series: Series, overlapping time: TimeRange) -> Range<Int> {
        if time.isEmpty { return 0..<0 }
        let first = MinuteSlot(holding: time.start)
        let last = MinuteSlot(holding: time.end - 1)
        let start = cells[series.cells].partition { $0.slot < first }
        return start..<cells[start..<series.cells.upperBound].partition { $0.slot <= last }
    }
}
