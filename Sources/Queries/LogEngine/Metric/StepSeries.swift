import LogModel

/// One series on the grid: a value for each point at which there is one. Points are held from the first to the last that may have one, as most
/// series of many are short.
struct StepSeries: Sendable {
    var labels: Labels
    private(set) var points: Range<Int>
    /// Bits of the values.
    private var values: [UInt64] = []

    /// A signalling NaN, which no calculation gives.
    private static let absent: UInt64 = 0x7FF0_0000_0000_0001

    /// - Parameter points: that are about to get values.
    init(labels: Labels, points: Range<Int> = 0..<0) { self.init(labels: labels, points: points) { _ in nil } }

    /// With a value, or none, for each of the points in their order.
    @inline(__always)
    init(labels: Labels, points: Range<Int>, _ value: (_ point: Int) -> Double?) {
        (self.labels, self.points) = (labels, points)
        if !points.isEmpty { values = points.map { value($0)?.bitPattern ?? Self.absent } }
    }

    /// The same value at every point.
    init(labels: Labels, repeating value: Double, count: Int) { self.init(labels: labels, points: 0..<count) { _ in value } }

    /// What it takes, with some room to grow.
    var byteCount: Int { 64 + labels.memoryBytes + 9 * points.count }

    var isEmpty: Bool { values.allSatisfy { $0 == Self.absent } }

    subscript(point: Int) -> Double? {
        get {
            let bits = points.contains(point) ? values[point - points.lowerBound] : Self.absent
            return bits == Self.absent ? nil : Double(bitPattern: bits)
        }
        set {
            if !points.contains(point) {
                if newValue == nil { return }
                extend(to: point)
            }
            values[point - points.lowerBound] = newValue?.bitPattern ?? Self.absent
        }
    }

    func forEachValue<E: Error>(_ body: (_ point: Int, _ value: Double) throws(E) -> Void) throws(E) {
        for (point, bits) in zip(points, values) where bits != Self.absent { try body(point, Double(bitPattern: bits)) }
    }

    /// The same on a grid that begins `shift` points earlier, with only the values at `kept` points of that grid.
    func moved(by shift: Int, into kept: Range<Int>) -> StepSeries {
        let moved = (points.lowerBound + shift..<points.upperBound + shift).clamped(to: kept)
        return StepSeries(labels: labels, points: moved) { self[$0 - shift] }
    }

    private mutating func extend(to point: Int) {
        if points.isEmpty { points = point..<point }
        let before = max(0, points.lowerBound - point)
        let behind = max(0, point + 1 - points.upperBound)
        if before > 0 { values.insert(contentsOf: repeatElement(Self.absent, count: before), at: 0) }
        values.append(contentsOf: repeatElement(Self.absent, count: behind))
        points = points.lowerBound - before..<points.upperBound + behind
    }
}

/// What an expression comes to: a number, or series.
enum StepValue: Sendable {
    case number(Double)
    case series([StepSeries])

    /// What its series take.
    var byteCount: Int {
        if case .series(let series) = self { return series.byteCount }
        return 0
    }
}

extension Collection<StepSeries> {
    var byteCount: Int { reduce(0) { $0 + $1.byteCount } }

    /// From the first point at which one of these may have a value to the last.
    var points: Range<Int> {
        var all = 0..<0
        for points in lazy.map({ $0.points }) where !points.isEmpty {
            all = all.isEmpty ? points : Swift.min(all.lowerBound, points.lowerBound)..<Swift.max(all.upperBound, points.upperBound)
        }
        return all
    }
}
