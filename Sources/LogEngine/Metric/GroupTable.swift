import LogModel

/// The groups of a range aggregation with their counts or samples, in the order of their arrival.
///
/// Of very many groups, most have few rows. Their labels share one buffer, and their counts and samples are linked cells in another. Only a
/// group with many cells is expanded into a ``RangeSink/Series`` with arrays of its own.
struct GroupTable: RandomAccessCollection, Sendable {
    typealias Series = RangeSink.Series

    /// Rows and their bytes in the windows of some points; or, without points, the time and value of a sample.
    private struct Cell {
        var first: Int64
        var second: Int64
        var startPoint: UInt16 = 0
        var endPoint: UInt16 = 0
        var previous = none

        var points: Range<Int> { Int(startPoint)..<Int(endPoint) }
        var value: Double { Double(bitPattern: UInt64(bitPattern: second)) }
    }

    private struct Group {
        /// Its last cell, or its place in `expanded`.
        var place = none
        /// `none` if it is expanded.
        var cellCount: Int32 = 0

        var isExpanded: Bool { cellCount == none }
    }

    private static var none: Int32 { -1 }
    /// These two include the unused capacity of the arrays.
    private static var groupBytes: Int { 48 }
    private static var cellBytes: Int { 36 }
    /// The first groups are expanded early, because a query with few groups is faster that way.
    private static var earlyExpansionsMax: Int { 256 }
    private static var earlyCellsMax: Int32 { 3 }
    private static var sampleCellsMax: Int32 { 8 }

    /// The points of the grid.
    let pointCount: Int
    private var labels = NumberedTexts()
    private var groups: [Group] = []
    private var cells: [Cell] = []
    /// The last of the cells that no group uses.
    private var freeCell = none
    /// Their labels are not set.
    private var expanded: [Series] = []
    /// An estimate of its memory.
    private(set) var byteCount = 0

    init(pointCount: Int) { self.pointCount = pointCount }

    var startIndex: Int { 0 }
    var endIndex: Int { groups.count }

    /// Whether its 32-bit offsets may overflow soon.
    var isOverfull: Bool { labels.texts.bytes.count > 1 << 30 || cells.count > 1 << 30 }

    // MARK: Adding

    /// Returns the number of the group with these encoded labels, which may be a new one.
    mutating func number(of encoded: UnsafeRawBufferPointer) -> Int {
        let (number, isNew) = labels.number(of: encoded)
        if isNew {
            groups.append(Group())
            byteCount += Self.groupBytes + encoded.count + encoded.count / 2
        }
        return number
    }

    /// Counts rows in the windows of some points; negative numbers take them out again.
    @inline(__always)
    mutating func add(rows: Int64, bytes: Int64, at points: Range<Int>, to number: Int) {
        let group = groups[number]
        guard group.isExpanded else { return addCell(rows: rows, bytes: bytes, at: points, to: number) }
        byteCount += expanded[Int(group.place)].counts.add(rows, to: points, pointsMax: pointCount)
        if bytes != 0 { byteCount += expanded[Int(group.place)].bytes.add(bytes, to: points, pointsMax: pointCount) }
    }

    @inline(never)
    private mutating func addCell(rows: Int64, bytes: Int64, at points: Range<Int>, to number: Int) {
        var place = Int(groups[number].place)
        // The streams of a block take turns, each with the same windows.
        for _ in 0..<2 where place >= 0 {
            if cells[place].points == points {
                cells[place].first += rows
                cells[place].second += bytes
                return
            }
            place = Int(cells[place].previous)
        }
        let cell = Cell(first: rows, second: bytes, startPoint: UInt16(points.lowerBound), endPoint: UInt16(points.upperBound))
        // So many cells take as much memory as a count for each point.
        append(cell, to: number, cellsMax: Swift.max(Self.sampleCellsMax, Int32(pointCount / 4)))
    }

    @inline(__always)
    mutating func add(sample value: Double, at time: Timestamp, to number: Int) {
        let group = groups[number]
        guard group.isExpanded else {
            return append(Cell(first: time, second: Int64(bitPattern: value.bitPattern)), to: number, cellsMax: Self.sampleCellsMax)
        }
        expanded[Int(group.place)].append(value, at: time)
        byteCount += RangeSink.sampleBytes
    }

    /// Adds values to the distinct ones in the windows of some points.
    @inline(__always)
    mutating func add(hashes: some Sequence<UInt32>, at points: Range<Int>, to number: Int) {
        let place = groups[number].isExpanded ? Int(groups[number].place) : expand(number)
        byteCount += expanded[place].sketches.insert(hashes, at: points)
    }

    /// Combines a value with the last sample of a group. Returns false unless that sample lies in the pane.
    @inline(__always)
    mutating func join(_ value: Double, in pane: ClosedRange<Timestamp>, to number: Int, by panes: SamplePanes) -> Bool {
        let place = Int(groups[number].place)
        if groups[number].isExpanded {
            guard let last = expanded[place].times.indices.last, pane.contains(expanded[place].times[last]) else { return false }
            expanded[place].values[last] = panes.joined(expanded[place].values[last], value)
        } else {
            guard place >= 0, pane.contains(cells[place].first) else { return false }
            cells[place].second = Int64(bitPattern: panes.joined(cells[place].value, value).bitPattern)
        }
        return true
    }

    mutating func add(_ series: Series, to number: Int) {
        let isSingleCount = series.times.isEmpty && series.bytes.points.isEmpty
        if isSingleCount, let (rows, points) = series.counts.single { return add(rows: rows, bytes: 0, at: points, to: number) }
        if series.counts.points.isEmpty && series.weights.isEmpty && series.sketches.isEmpty && series.times.count <= Self.sampleCellsMax {
            for (time, value) in zip(series.times, series.values) { add(sample: value, at: time, to: number) }
            return
        }
        let place = expand(number)
        byteCount -= expanded[place].memoryBytes
        expanded[place].add(series, pointCount: pointCount)
        byteCount += expanded[place].memoryBytes
    }

    /// Adds those groups of another table whose labels have one of the hashes.
    mutating func add(_ other: GroupTable, hashes: ClosedRange<UInt64>) {
        let isAll = hashes == .min ... .max
        if isEmpty && isAll {
            self = other
            return
        }
        var chain: [Cell] = []
        for (source, group) in other.groups.enumerated() {
            let found = other.withLabels(of: source) { isAll || hashes.contains(Self.hash($0)) ? number(of: $0) : nil }
            guard let found else { continue }
            if group.isExpanded {
                add(other.expanded[Int(group.place)], to: found)
                continue
            }
            chain.removeAll(keepingCapacity: true)
            other.forEachCell(of: group) { chain.append($0) }
            for cell in chain.reversed() {
                if cell.points.isEmpty {
                    add(sample: cell.value, at: cell.first, to: found)
                } else {
                    add(rows: cell.first, bytes: cell.second, at: cell.points, to: found)
                }
            }
        }
    }

    /// Decides in which pass a group is evaluated.
    static func hash(_ encoded: UnsafeRawBufferPointer) -> UInt64 { UInt64(truncatingIfNeeded: KeyedHash.of(encoded)) }

    @inline(never)
    private mutating func append(_ cell: Cell, to number: Int, cellsMax: Int32) {
        var cell = cell
        cell.previous = groups[number].place
        if freeCell == Self.none {
            groups[number].place = Int32(cells.count)
            cells.append(cell)
            byteCount += Self.cellBytes
        } else {
            groups[number].place = freeCell
            freeCell = exchange(&cells[Int(groups[number].place)], with: cell).previous
        }
        groups[number].cellCount += 1
        if groups[number].cellCount > (expanded.count < Self.earlyExpansionsMax ? Self.earlyCellsMax : cellsMax) { _ = expand(number) }
    }

    /// Returns the place of the group in `expanded`, where it is moved if necessary.
    private mutating func expand(_ number: Int) -> Int {
        let group = groups[number]
        if group.isExpanded { return Int(group.place) }
        let series = unlabelledSeries(of: group)
        var place = group.place
        while place != Self.none {
            let previous = exchange(&cells[Int(place)].previous, with: freeCell)
            freeCell = place
            place = previous
        }
        groups[number] = Group(place: Int32(expanded.count), cellCount: Self.none)
        expanded.append(series)
        byteCount += series.memoryBytes
        return expanded.count - 1
    }

    /// Combines samples that no window tells apart, and returns how many samples the expanded groups have left.
    @discardableResult
    mutating func condense(_ panes: SamplePanes, _ context: QueryContext) throws(QueryError) -> Int {
        var left = 0
        for place in expanded.indices {
            try context.check()
            byteCount -= expanded[place].memoryBytes
            panes.condense(&expanded[place])
            byteCount += expanded[place].memoryBytes
            left += expanded[place].times.count
        }
        if panes.isExact { return left }
        // A quantile must not depend on which groups were expanded.
        for place in cells.indices { cells[place].second = Int64(bitPattern: SamplePanes.condensed(cells[place].value).bitPattern) }
        return left
    }

    // MARK: Reading

    subscript(number: Int) -> Series {
        let group = groups[number]
        var series = group.isExpanded ? expanded[Int(group.place)] : unlabelledSeries(of: group)
        series.labels = withLabels(of: number) { Labels(encodedUnchecked: $0) }
        return series
    }

    func withLabels<T>(of number: Int, _ body: (_ encoded: UnsafeRawBufferPointer) -> T) -> T { labels.texts.withBytes(number, body) }

    /// The rows of a group in the window of one point.
    func count(of number: Int, at point: Int) -> (rows: Int64, bytes: Int64) {
        let group = groups[number]
        if group.isExpanded { return (expanded[Int(group.place)].counts[point], expanded[Int(group.place)].bytes[point]) }
        var total: (rows: Int64, bytes: Int64) = (0, 0)
        forEachCell(of: group) { cell in
            if cell.points.contains(point) { total = (total.rows + cell.first, total.bytes + cell.second) }
        }
        return total
    }

    /// The last one comes first.
    @inline(__always)
    private func forEachCell(of group: Group, _ body: (Cell) -> Void) {
        var place = group.place
        while place != Self.none {
            let cell = cells[Int(place)]
            body(cell)
            place = cell.previous
        }
    }

    private func unlabelledSeries(of group: Group) -> Series {
        var series = Series(labels: Labels())
        var (start, end) = (Int.max, 0)
        forEachCell(of: group) { cell in
            if cell.points.isEmpty { return series.append(cell.value, at: cell.first) }
            start = Swift.min(start, cell.points.lowerBound)
            end = Swift.max(end, cell.points.upperBound)
        }
        guard start < end else {
            series.times.reverse()
            series.values.reverse()
            return series
        }
        series.counts = StepCounts(0, at: start..<end)
        forEachCell(of: group) { cell in
            _ = series.counts.add(cell.first, to: cell.points, pointsMax: pointCount)
            if cell.second != 0 { _ = series.bytes.add(cell.second, to: cell.points, pointsMax: pointCount) }
        }
        return series
    }
}

extension RangeSink.Series {
    /// Its memory without the text of its labels.
    fileprivate var memoryBytes: Int {
        Self.byteCount + MemoryLayout<Int64>.stride * (counts.points.count + bytes.points.count) + times.count * RangeSink.sampleBytes
            + sketches.byteCount
    }

    fileprivate mutating func add(_ other: Self, pointCount: Int) {
        counts.add(other.counts, pointsMax: pointCount)
        bytes.add(other.bytes, pointsMax: pointCount)
        sketches.formUnion(other.sketches)
        if other.times.isEmpty { return }
        if !other.weights.isEmpty || !weights.isEmpty {
            if weights.isEmpty { weights = Array(repeating: 1, count: times.count) }
            weights += other.weights.isEmpty ? Array(repeating: 1, count: other.times.count) : other.weights
        }
        times += other.times
        values += other.values
    }
}
