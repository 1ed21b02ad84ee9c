import LogModel

/// Collects outcomes and other summaries in any order.
///
/// A stream with too many names keeps those that occur in the most minutes. A slot that has another
/// name loses all of its names, since a query for any of them has to read its lines.
public struct OutcomeSummaryBuilder: Sendable {
    private typealias Key = OutcomeSummary.Key

    private struct StreamSlot: Hashable {
        var stream: Int
        var slot: MinuteSlot
    }

    /// The named series of a stream in a summary, and while it is being built.
    public static let seriesPerStreamMax = 4096
    private static let candidatesPerStreamMax = 4 * seriesPerStreamMax
    private static let nameBytesMax = 1024
    private static let openRowsMax = 1 << 16

    public var starts = StartListBuilder()
    /// By series, as are `names` and `lastOpenRows`.
    private var keys: [Key] = []
    private var names = ByteTexts()
    private var numbers = HashIndex()
    private var namedSeries: [Int: Int] = [:]
    /// In the order of their arrival. A series may have several of one slot.
    private var cells: [OutcomeSummary.Cell] = []
    private var seriesOfCell: [UInt32] = []
    private var bins: [UInt8] = []
    private var histogram = DurationHistogram()
    /// The rows of one slot that are in no cell yet, linked by series. A negative bucket is none.
    private var openRows: [(previous: Int32, bucket: Int16)] = []
    private var lastOpenRows: [Int32] = []
    private var openSeries: [Int] = []
    private var openSlot = MinuteSlot(number: 0)

    public init() {}

    public var memoryBytes: Int {
        let cellBytes = cells.count * (MemoryLayout<OutcomeSummary.Cell>.stride + 8)
        return 64 * keys.count + names.memoryBytes + cellBytes + bins.count + starts.memoryBytes
    }

    public mutating func add(
        _ key: OutcomeSummary.Key, name: UnsafeRawBufferPointer, time: Timestamp,
        microseconds: Int64?
    ) {
        let slot = MinuteSlot(holding: time)
        if slot != openSlot || openRows.count == Self.openRowsMax {
            closeRows()
            openSlot = slot
        }
        let series = number(of: key, name)
        let previous = exchange(&lastOpenRows[series], with: Int32(openRows.count))
        if previous < 0 { openSeries.append(series) }
        let bucket = microseconds.map { DurationHistogram.bucket(microseconds: $0) }
        openRows.append((previous, Int16(bucket ?? -1)))
    }

    public mutating func add(_ other: OutcomeSummary) {
        starts.add(other.startList)
        let shift = UInt32(bins.count)
        bins += other.bins
        for (place, series) in other.series.enumerated() {
            let own = other.names.withBytes(place) { number(of: series.key, $0) }
            for var cell in other.cells[series.cells] {
                cell.durations.start += shift
                cells.append(cell)
            }
            seriesOfCell += repeatElement(UInt32(own), count: series.cells.count)
        }
    }

    private mutating func closeRows() {
        for series in openSeries {
            var row = exchange(&lastOpenRows[series], with: -1)
            var rows: UInt32 = 0
            while row >= 0 {
                let (previous, bucket) = openRows[Int(row)]
                if bucket >= 0 { histogram.add(Int(bucket), count: 1) }
                rows += 1
                row = previous
            }
            let durations = histogram.drain(to: &bins)
            cells.append(OutcomeSummary.Cell(slot: openSlot, rows: rows, durations: durations))
            seriesOfCell.append(UInt32(series))
        }
        openRows.removeAll(keepingCapacity: true)
        openSeries.removeAll(keepingCapacity: true)
    }

    private mutating func number(of key: Key, _ name: UnsafeRawBufferPointer) -> Int {
        let flags = Int(key.kind) << 3 | Int(key.result) << 1 | (key.isOverflow ? 1 : 0)
        let hash = withUnsafeBytes(of: (KeyedHash.of(name), key.stream << 8 | flags)) {
            KeyedHash.of($0)
        }
        let known = numbers.number(hash) { number in
            keys[number] == key && names.withBytes(number) { ByteOrder.areEqual($0, name) }
        }
        if let known { return known }
        if !key.isOverflow {
            let hasRoom = namedSeries[key.stream, default: 0] < Self.candidatesPerStreamMax
            guard hasRoom, name.count <= Self.nameBytesMax, UTF8Text.isValid(name) else {
                return overflow(of: key)
            }
            namedSeries[key.stream, default: 0] += 1
        }
        numbers.add(hash)
        keys.append(key)
        names.append(name)
        lastOpenRows.append(-1)
        return keys.count - 1
    }

    private mutating func overflow(of key: Key) -> Int {
        var unnamed = key
        unnamed.isOverflow = true
        return number(of: unnamed, UnsafeRawBufferPointer(start: nil, count: 0))
    }

    private func cellCounts() -> [Int] {
        var counts = [Int](repeating: 0, count: keys.count)
        for series in seriesOfCell { counts[Int(series)] += 1 }
        return counts
    }

    private mutating func boundNames() {
        var isDropped = keys.map(\.isOverflow)
        if namedSeries.values.contains(where: { $0 > Self.seriesPerStreamMax }) {
            let counts = cellCounts()
            var kept: [Int: Int] = [:]
            for series in keys.indices.sorted(by: { counts[$0] > counts[$1] })
            where !isDropped[series] {
                kept[keys[series].stream, default: 0] += 1
                isDropped[series] = kept[keys[series].stream, default: 0] > Self.seriesPerStreamMax
            }
        }
        guard isDropped.contains(true) else { return }
        var overflowing = Set<StreamSlot>()
        for (cell, series) in zip(cells, seriesOfCell) where isDropped[Int(series)] {
            overflowing.insert(StreamSlot(stream: keys[Int(series)].stream, slot: cell.slot))
        }
        for place in cells.indices {
            let key = keys[Int(seriesOfCell[place])]
            if overflowing.contains(StreamSlot(stream: key.stream, slot: cells[place].slot)) {
                seriesOfCell[place] = UInt32(overflow(of: key))
            }
        }
    }

    private func isBefore(_ left: Int, _ right: Int) -> Bool {
        let (a, b) = (keys[left], keys[right])
        if a.stream != b.stream { return a.stream < b.stream }
        let (nameA, nameB) = (names.bytes[names.range(left)], names.bytes[names.range(right)])
        if nameA != nameB { return nameA.lexicographicallyPrecedes(nameB) }
        return (a.isOverflow ? 1 : 0, a.kind, a.result) < (b.isOverflow ? 1 : 0, b.kind, b.result)
    }

    public mutating func finish() -> OutcomeSummary {
        closeRows()
        boundNames()
        let counts = cellCounts()
        let order = keys.indices.filter { counts[$0] > 0 }.sorted { isBefore($0, $1) }
        var ends = [Int](repeating: 0, count: keys.count)
        var total = 0
        for series in order { ends[series] = exchange(&total, with: total + counts[series]) }
        var places = [UInt32](repeating: 0, count: cells.count)
        for (place, series) in seriesOfCell.enumerated() {
            places[ends[Int(series)]] = UInt32(place)
            ends[Int(series)] += 1
        }
        var writer = OutcomeSummaryWriter()
        for series in order {
            let own = places[ends[series] - counts[series]..<ends[series]].map { cells[Int($0)] }
            for cell in own.sorted(by: { $0.slot < $1.slot }) {
                writer.add(cell, bins: bins, joinsLast: cell.slot == writer.lastSlot)
            }
            names.withBytes(series) { writer.endSeries(keys[series], name: $0) }
        }
        var summary = writer.summary
        summary.startList = starts.finish()
        return summary
    }
}
