import LogModel

/// The distinct values of one series: a sketch for each pane, which is a stretch of time that lies in the same windows.
struct PaneSketches: Sendable {
    private struct Pane {
        /// Whose windows hold it.
        let points: Range<Int>
        var sketch = DistinctSketch()

        var order: Int { Self.order(points) }

        /// Both ends of the points ascend with time.
        static func order(_ points: Range<Int>) -> Int { points.lowerBound + points.upperBound }
    }

    /// A pane in its array, and the header of its sketch's buffer.
    private static let paneBytes = 128

    private var panes: [Pane] = []
    /// The place of the pane that was used last.
    private var last = 0
    private(set) var byteCount = 0

    var isEmpty: Bool { panes.isEmpty }

    /// Returns the bytes that it takes in addition.
    @inline(__always)
    mutating func insert(_ hashes: some Sequence<UInt32>, at points: Range<Int>) -> Int {
        let before = byteCount
        if last >= panes.count || panes[last].points != points { seek(points) }
        byteCount &-= panes[last].sketch.byteCount
        panes[last].sketch.insert(hashes)
        byteCount &+= panes[last].sketch.byteCount
        return byteCount &- before
    }

    mutating func formUnion(_ other: PaneSketches) { for pane in other.panes { add(pane.sketch, at: pane.points) } }

    private mutating func add(_ sketch: DistinctSketch, at points: Range<Int>) {
        seek(points)
        byteCount -= panes[last].sketch.byteCount
        panes[last].sketch.formUnion(sketch)
        byteCount += panes[last].sketch.byteCount
    }

    @inline(never)
    private mutating func seek(_ points: Range<Int>) {
        last = panes.partition { $0.order < Pane.order(points) }
        guard last == panes.count || panes[last].points != points else { return }
        panes.insert(Pane(points: points), at: last)
        byteCount += Self.paneBytes
    }

    /// The estimate for each window that has a value.
    func series(labels: Labels, _ context: QueryContext) throws(QueryError) -> StepSeries {
        guard let start = panes.first?.points.lowerBound, let end = panes.last?.points.upperBound else { return StepSeries(labels: labels) }
        var series = StepSeries(labels: labels, points: start..<end)
        try estimate(start..<end, DistinctSketch(), and: Array(panes.indices), into: &series, context)
        return series
    }

    /// Halves the points until they all have the same panes. So each pane is merged a logarithmic number of times, however many windows
    /// hold it, and as few sketches are alive at once.
    ///
    /// - Parameter shared: of the panes that lie in the windows of all points, as far as they are not among `others`.
    private func estimate(
        _ points: Range<Int>, _ shared: DistinctSketch, and others: [Int], into series: inout StepSeries, _ context: QueryContext
    ) throws(QueryError) {
        var (shared, partial) = (shared, [Int]())
        for place in others where panes[place].points.overlaps(points) {
            guard points.clamped(to: panes[place].points) == points else {
                partial.append(place)
                continue
            }
            if panes[place].sketch.byteCount > Self.paneBytes { try context.check() }
            shared.formUnion(panes[place].sketch)
        }
        if partial.isEmpty {
            let estimate = shared.isEmpty ? nil : shared.estimate
            for point in points { series[point] = estimate }
            return
        }
        let middle = (points.lowerBound + points.upperBound) / 2
        try estimate(points.lowerBound..<middle, shared, and: partial, into: &series, context)
        try estimate(middle..<points.upperBound, shared, and: partial, into: &series, context)
    }
}

/// As a part of a share's result (docs/format/peers.md).
extension PaneSketches {
    func encode(_ out: inout [UInt8]) {
        out.append(varint: panes.count)
        for pane in panes {
            out.append(varint: pane.points.lowerBound)
            out.append(varint: pane.points.count)
            pane.sketch.encode(&out)
        }
    }

    init(_ reader: inout ByteReader, pointCount: Int) throws(FormatError) {
        for _ in 0..<(try reader.elementCount()) {
            let (start, count) = (try reader.wholeNumber(), try reader.wholeNumber())
            let previous = panes.last?.points ?? 0..<0
            guard count > 0, start <= pointCount - count, start >= previous.lowerBound, start + count >= previous.upperBound else {
                throw FormatError(.invalid("the points of a pane"), at: reader.offset)
            }
            add(try DistinctSketch(&reader), at: start..<start + count)
        }
    }
}
