import LogModel

// Counts wrap instead of trapping, because states also come from peers.

struct RowCount: Accumulator, BitwiseCopyable {
    var rows: Int64 = 0

    var isEmpty: Bool { rows == 0 }

    mutating func add(_ samples: UnsafeBufferPointer<Sample>) { for sample in samples { rows &+= Int64(sample.rows) } }

    mutating func merge(_ other: RowCount) { rows &+= other.rows }
}

/// A varint, since most counts are small and the result cache holds many.
extension RowCount {
    init(_ reader: inout ByteReader) throws(FormatError) { self.init(rows: Varint.unzigzag(try reader.varint())) }

    func encode(_ out: inout [UInt8]) { out.append(varint: Varint.zigzag(rows)) }
}

struct ValueSum: Accumulator, BitwiseCopyable {
    var count = 0
    /// Unlike 0, -0 keeps the sign of any number that is added to it.
    var sum = -0.0

    var isEmpty: Bool { count == 0 }

    mutating func add(_ samples: UnsafeBufferPointer<Sample>) {
        for sample in samples { merge(ValueSum(count: sample.rows, sum: sample.value)) }
    }

    mutating func merge(_ other: ValueSum) {
        count &+= other.count
        sum += other.sum
    }
}

struct Extremes: Accumulator, BitwiseCopyable {
    /// NaN only if all samples are.
    var least = Double.infinity
    var greatest = -Double.infinity

    var isEmpty: Bool { least > greatest }

    mutating func add(_ value: Double) { merge(Extremes(least: value, greatest: value)) }

    mutating func add(_ samples: UnsafeBufferPointer<Sample>) { for sample in samples { add(sample.value) } }

    mutating func merge(_ other: Extremes) {
        if other.isEmpty { return }
        if isEmpty || least.isNaN {
            self = other
            return
        }
        least = other.least < least ? other.least : least
        greatest = other.greatest > greatest ? other.greatest : greatest
    }
}

/// Count, mean and squared deviations, added by Welford's method and merged by that of Chan, Golub and LeVeque (1979).
struct Moments: Accumulator, BitwiseCopyable {
    private(set) var count = 0
    private var mean = 0.0
    private var squares = 0.0

    var isEmpty: Bool { count == 0 }
    var variance: Double { squares / Double(count) }

    mutating func add(_ value: Double) {
        count &+= 1
        let delta = value - mean
        mean += delta / Double(count)
        squares += delta * (value - mean)
    }

    mutating func add(_ samples: UnsafeBufferPointer<Sample>) { for sample in samples { add(sample.value) } }

    mutating func merge(_ other: Moments) {
        if other.isEmpty { return }
        if isEmpty {
            self = other
            return
        }
        let delta = other.mean - mean
        let share = Double(other.count) / Double(count &+ other.count)
        squares += other.squares + delta * delta * Double(count) * share
        mean += delta * share
        count &+= other.count
    }
}

/// The oldest and the newest sample.
struct Endpoints: Accumulator, BitwiseCopyable {
    struct Point: BitwiseCopyable, Sendable {
        var time: Timestamp = 0
        var arrival = 0
        var value = 0.0

        func precedes(_ other: Point) -> Bool { (time, arrival) < (other.time, other.arrival) }
    }

    var count = 0
    var first = Point()
    var last = Point()

    var isEmpty: Bool { count == 0 }

    mutating func add(_ samples: UnsafeBufferPointer<Sample>) {
        for sample in samples {
            let point = Point(time: sample.time, arrival: sample.arrival, value: sample.value)
            merge(Endpoints(count: 1, first: point, last: point))
        }
    }

    /// Among samples of one time and block, those of `other` are the later ones.
    mutating func merge(_ other: Endpoints) {
        if other.isEmpty { return }
        if isEmpty || other.first.precedes(first) { first = other.first }
        if isEmpty || !other.last.precedes(last) { last = other.last }
        count &+= other.count
    }
}
