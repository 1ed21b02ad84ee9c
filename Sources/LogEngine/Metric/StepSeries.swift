import LogModel

/// One series on the grid: a value for each point at which there is one. Points are held from the first to the last that may have one, as most
/// series of many are short.
struct StepSeries: Sendable {
    var labels: Labels
    private(set) var points: Range<Int>
    private var values: [Double]
    private var isPresent: [Bool]

    /// - Parameter points: that are about to get values.
    init(labels: Labels, points: Range<Int> = 0..<0) {
        self.labels = labels
        self.points = points
        values = [Double](repeating: 0, count: points.count)
        isPresent = [Bool](repeating: false, count: points.count)
    }

    /// With a value, or none, for each of the points in their order.
    @inline(__always)
    init(labels: Labels, points: Range<Int>, _ value: (_ point: Int) -> Double?) {
        self.init(labels: labels, points: points)
        for place in 0..<points.count {
            if let value = value(points.lowerBound + place) { (values[place], isPresent[place]) = (value, true) }
        }
    }

    /// The same value at every point.
    init(labels: Labels, repeating value: Double, count: Int) {
        self.labels = labels
        points = 0..<count
        values = [Double](repeating: value, count: count)
        isPresent = [Bool](repeating: true, count: count)
    }

    /// What it takes.
    var byteCount: Int { 64 + 9 * points.count }

    var isEmpty: Bool { !isPresent.contains(true) }

    subscript(point: Int) -> Double? {
        get {
            let place = point - points.lowerBound
            return points.contains(point) && isPresent[place] ? values[place] : nil
        }
        set {
            if !points.contains(point) {
                if newValue == nil { return }
                extend(to: point)
            }
            isPresent[point - points.lowerBound] = newValue != nil
            values[point - points.lowerBound] = newValue ?? 0
        }
    }

    func forEachValue<E: Error>(_ body: (_ point: Int, _ value: Double) throws(E) -> Void) throws(E) {
        for place in values.indices where isPresent[place] { try body(points.lowerBound + place, values[place]) }
    }

    private mutating func extend(to point: Int) {
        if points.isEmpty { points = point..<point }
        let before = max(0, points.lowerBound - point)
        let behind = max(0, point + 1 - points.upperBound)
        if before > 0 {
            values.insert(contentsOf: repeatElement(0, count: before), at: 0)
            isPresent.insert(contentsOf: repeatElement(false, count: before), at: 0)
        }
        values.append(contentsOf: repeatElement(0, count: behind))
        isPresent.append(contentsOf: repeatElement(false, count: behind))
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
