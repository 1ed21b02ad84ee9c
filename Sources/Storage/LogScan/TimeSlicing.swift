import LogModel

/// A segment's time range and size, from the catalog.
public struct StoredExtent: Sendable {
    /// Inclusive bounds.
    public var first: Timestamp
    public var last: Timestamp
    public var rawBytes: Int
    /// An estimate of its directory and indexes while it is open.
    public var memoryBytes: Int
    /// Whether its directory is available without a request to a bucket.
    public var isLocal: Bool

    public init(first: Timestamp, last: Timestamp, rawBytes: Int, memoryBytes: Int = 0, isLocal: Bool = true) {
        (self.first, self.last, self.rawBytes, self.memoryBytes, self.isLocal) = (first, last, rawBytes, memoryBytes, isLocal)
    }
}

extension StorageError {
    /// The caller has set ``ScanRequest/directoryBytesMax``, and continues with a shorter time.
    public static let sliceTooLarge = StorageError(.overloaded, "the segments of a time slice need too much memory")
}

/// Cuts the time of a query into slices, of which only one has its segments open at a time. Copies of an entry have one timestamp, so they meet
/// in one slice.
public struct TimeSlicing: Sendable {
    /// A slice is full when it has reached any of the three.
    public var rawBytes: Int
    public var memoryBytes: Int
    public var segments: Int
    /// For a query that may stop at its limit: the first slice has so many segments, and each next one four times as many.
    public var firstSegments: Int?
    /// Slices are cut at multiples of so many nanoseconds.
    public var grain: Int64 = 1

    /// An eighth of the memory for reads.
    public static var memoryBytesDefault: Int { Budget.current?.overhead.root.share(1.0 / 8, atMost: 256 << 20) ?? 256 << 20 }

    public init(rawBytes: Int = .max, memoryBytes: Int = .max, segments: Int = 1024, firstSegments: Int? = nil) {
        (self.rawBytes, self.memoryBytes, self.segments, self.firstSegments) = (rawBytes, memoryBytes, segments, firstSegments)
    }

    /// The same for slices that so many nodes share.
    public func scaled(by nodes: Int) -> TimeSlicing {
        func scale(_ value: Int) -> Int { Int(Int64(value).saturatingMultiply(by: Int64(nodes))) }
        var scaled = self
        scaled.rawBytes = scale(rawBytes)
        scaled.memoryBytes = scale(memoryBytes)
        scaled.segments = scale(segments)
        return scaled
    }

    /// Returns disjoint slices that cover `time`, in the order of the scan.
    public func slices(of time: TimeRange, _ extents: [StoredExtent], order: ScanRequest.Order = .oldestFirst) -> [TimeRange] {
        // Descending is ascending of the complement.
        var spans = extents
        if order == .newestFirst {
            for place in spans.indices { (spans[place].first, spans[place].last) = (~spans[place].last, ~spans[place].first) }
        }
        spans.sort { $0.first < $1.first }
        var (rest, slices) = (time, [TimeRange]())
        for cut in cuts(spans) {
            let border = (order == .oldestFirst ? cut : ~cut + 1) / grain * grain
            guard border > rest.start && border < rest.end else { continue }
            let (before, after) = (TimeRange(start: rest.start, end: border), TimeRange(start: border, end: rest.end))
            slices.append(order == .oldestFirst ? before : after)
            rest = order == .oldestFirst ? after : before
        }
        return slices + [rest]
    }

    /// A segment that crosses a cut is read twice. So a full slice goes on until few do, or until it is twice as large and half of them do not.
    private func cuts(_ spans: [StoredExtent]) -> [Timestamp] {
        var (cuts, open) = ([Timestamp](), [StoredExtent]())
        var (raw, memory, segmentsMax, nextTry) = (0, 0, min(segments, firstSegments ?? .max), 0)
        for span in spans {
            let fill = max(Double(raw) / Double(rawBytes), Double(memory) / Double(memoryBytes), Double(open.count) / Double(segmentsMax))
            if fill >= 1 && open.count >= nextTry && span.first > open.last?.first ?? .max {
                let crossing = open.filter { $0.last >= span.first }
                nextTry = open.count + open.count / 16
                if crossing.count <= open.count / (fill < 2 ? 8 : 2) {
                    cuts.append(span.first)
                    (open, nextTry, segmentsMax) = (crossing, 0, segmentsMax > segments / 4 ? segments : 4 * segmentsMax)
                    (raw, memory) = (open.reduce(0) { $0 &+ $1.rawBytes }, open.reduce(0) { $0 &+ $1.memoryBytes })
                }
            }
            open.append(span)
            (raw, memory) = (raw &+ span.rawBytes, memory &+ span.memoryBytes)
        }
        return cuts
    }
}
