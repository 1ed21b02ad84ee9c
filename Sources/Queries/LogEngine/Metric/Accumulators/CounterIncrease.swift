import LogModel

/// The increase of a counter, for `rate_counter`.
///
/// A reset shows only between neighbours in time, so samples wait until all rows of their time have been read, and are then compacted.
/// Compacted states must be merged in the order of their times.
struct CounterIncrease: Accumulator {
    /// A waiting sample, with the room to grow and sort its array.
    private static let sampleBytes = 48

    private var ends = Endpoints()
    /// The sum of the values before each reset.
    private var resets = 0.0
    private var waiting: [Endpoints.Point] = []

    var isEmpty: Bool { ends.isEmpty && waiting.isEmpty }
    var heapBytes: Int { waiting.count * Self.sampleBytes }

    mutating func add(_ samples: UnsafeBufferPointer<Sample>) {
        for sample in samples { waiting.append(Endpoints.Point(time: sample.time, arrival: sample.arrival, value: sample.value)) }
    }

    mutating func merge(_ other: CounterIncrease) {
        if !other.waiting.isEmpty { waiting += other.waiting }
        if !other.ends.isEmpty { append(other.ends) }
        resets += other.resets
    }

    mutating func compact() {
        waiting.sort { $0.precedes($1) }
        for point in exchange(&waiting, with: []) { append(Endpoints(count: 1, first: point, last: point)) }
    }

    private mutating func append(_ later: Endpoints) {
        if !ends.isEmpty && later.first.value < ends.last.value { resets += ends.last.value }
        ends.merge(later)
    }

    /// As Prometheus' `rate()`: the increase is extrapolated to the ends of the window where samples come near them.
    func rate(in window: RangeWindow) -> Double {
        guard ends.count > 1 else { return 0 }
        let (first, last) = (ends.first, ends.last)
        let rise = last.value - first.value + resets
        var toStart = Double(first.time &- window.end &+ window.range) / 1e9
        let toEnd = Double(window.end &- last.time) / 1e9
        let sampled = Double(last.time &- first.time) / 1e9
        let average = sampled / Double(ends.count - 1)
        if toStart >= average * 1.1 { toStart = average / 2 }
        // A counter does not reach back beyond zero.
        if rise > 0 && first.value >= 0 { toStart = min(toStart, sampled * (first.value / rise)) }
        var covered = sampled + toStart
        covered += toEnd < average * 1.1 ? toEnd : average / 2
        return rise * (covered / sampled) / window.seconds
    }
}

extension CounterIncrease {
    init(_ reader: inout ByteReader) throws(FormatError) {
        self.init()
        ends = try Endpoints(&reader)
        resets = Double(bitPattern: try reader.uint64())
    }

    func encode(_ out: inout [UInt8]) {
        precondition(waiting.isEmpty, "a counter is encoded before it is compacted")
        ends.encode(&out)
        out.append(uint64: resets.bitPattern)
    }
}
