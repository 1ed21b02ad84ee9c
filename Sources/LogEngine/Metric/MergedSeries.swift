import LogModel

/// Series with distinct labels, in the order of their arrival.
///
/// Of very many series, most have one count in neighboring windows, and in an instant query all do. These are stored without an allocation.
struct MergedSeries: RandomAccessCollection, Sendable {
    typealias Series = RangeSink.Series

    private struct Entry {
        var rows: Int64 = 0
        var bytes: Int64 = 0
        /// Empty: the series is in `full`.
        var points: Range<Int32> = 0..<0
        /// In `labels`, or in `full`.
        var place: Int
    }

    private var entries: [Entry] = []
    private var labels = ByteTexts()
    private var full: [Series] = []
    private var numbers = HashIndex()

    private static let labelBytesMax = 160
    private static let allLabelBytesMax = 1 << 30

    var startIndex: Int { 0 }
    var endIndex: Int { entries.count }

    subscript(number: Int) -> Series {
        let entry = entries[number]
        if entry.points.isEmpty { return full[entry.place] }
        var series = Series(labels: labels.withBytes(entry.place) { Labels(encodedUnchecked: $0) })
        let points = Int(entry.points.lowerBound)..<Int(entry.points.upperBound)
        series.counts = StepCounts(entry.rows, at: points)
        if entry.bytes != 0 { series.bytes = StepCounts(entry.bytes, at: points) }
        return series
    }

    /// The memory of a series without its samples.
    func byteCount(of number: Int) -> Int {
        let entry = entries[number]
        // With the unused capacity of the arrays.
        return entry.points.isEmpty ? full[entry.place].countedBytes : 104 + 2 * labels.range(entry.place).count
    }

    /// Returns the additional memory, without that of samples.
    mutating func add(_ one: Series, _ grid: StepGrid) -> Int {
        let (hash, found) = find(one.labels)
        var entry = Self.entry(of: one)
        guard let known = found else {
            numbers.add(hash)
            if entry.points.isEmpty || one.labels.encoded.count > Self.labelBytesMax || labels.bytes.count > Self.allLabelBytesMax {
                entry = Entry(place: full.count)
                full.append(one)
            } else {
                entry.place = labels.count
                labels.append(one.labels.encoded)
            }
            entries.append(entry)
            return byteCount(of: entries.count - 1)
        }
        if !entry.points.isEmpty && entry.points == entries[known].points {
            entries[known].rows += entry.rows
            entries[known].bytes += entry.bytes
            return 0
        }
        let before = entries[known].points.isEmpty ? byteCount(of: known) : 0
        let place = expand(known)
        full[place].add(one, grid)
        return byteCount(of: known) - before
    }

    mutating func subtract(_ excess: Series, _ grid: StepGrid) {
        guard let known = find(excess.labels).number else { return }
        let place = expand(known)
        full[place].counts.add(excess.counts, times: -1, pointsMax: grid.count)
        full[place].bytes.add(excess.bytes, times: -1, pointsMax: grid.count)
    }

    /// Returns the bytes that are no longer needed.
    mutating func condense(_ panes: SamplePanes, _ context: QueryContext) throws(QueryError) -> Int {
        var freed = 0
        for place in full.indices {
            try context.check()
            freed += full[place].times.count * RangeSink.sampleBytes
            panes.condense(&full[place])
            freed -= full[place].times.count * RangeSink.sampleBytes
        }
        return freed
    }

    private func find(_ wanted: Labels) -> (hash: Int, number: Int?) {
        wanted.encoded.withUnsafeBytes { encoded in
            let hash = KeyedHash.of(encoded)
            let number = numbers.number(hash) { number in
                let entry = entries[number]
                if entry.points.isEmpty { return full[entry.place].labels == wanted }
                return labels.withBytes(entry.place) { ByteOrder.areEqual($0, encoded) }
            }
            return (hash, number)
        }
    }

    /// Returns the place of the series in `full`, where it is moved if necessary.
    private mutating func expand(_ number: Int) -> Int {
        if !entries[number].points.isEmpty {
            full.append(self[number])
            entries[number] = Entry(place: full.count - 1)
        }
        return entries[number].place
    }

    /// Its points are empty if the series is more than one count.
    private static func entry(of one: Series) -> Entry {
        guard one.times.isEmpty, let (rows, points) = one.counts.single, points.upperBound <= Int32.max else { return Entry(place: 0) }
        var entry = Entry(rows: rows, points: Int32(points.lowerBound)..<Int32(points.upperBound), place: 0)
        if one.bytes.points.isEmpty { return entry }
        guard let (bytes, bytePoints) = one.bytes.single, bytePoints == points else { return Entry(place: 0) }
        entry.bytes = bytes
        return entry
    }
}

extension RangeSink.Series {
    /// Its memory without samples.
    var countedBytes: Int { Self.byteCount + labels.encoded.count + 8 * (counts.points.count + bytes.points.count) }

    fileprivate mutating func add(_ other: Self, _ grid: StepGrid) {
        counts.add(other.counts, pointsMax: grid.count)
        bytes.add(other.bytes, pointsMax: grid.count)
        if other.times.isEmpty { return }
        if !other.weights.isEmpty || !weights.isEmpty {
            if weights.isEmpty { weights = Array(repeating: 1, count: times.count) }
            weights += other.weights.isEmpty ? Array(repeating: 1, count: other.times.count) : other.weights
        }
        times += other.times
        values += other.values
    }
}
