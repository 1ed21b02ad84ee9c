import LogModel

/// The series of each kind of row, and the rows and bytes of each series in the current pane, until they are counted together.
struct KindTally {
    struct Slot {
        /// The run for which the rest is known.
        fileprivate var run: Int32 = 0
        fileprivate var number: Int32 = -1
        /// Of what is unwrapped.
        var value = 0.0

        /// Nil: its rows do not count.
        var series: Int? { number < 0 ? nil : Int(number) }
    }

    private(set) var slots: [Slot] = []
    /// Nil: no window holds the rows.
    var pane: Int?
    /// By series.
    private(set) var totals: [(rows: Int64, bytes: Int64)] = []
    /// The series with rows.
    private(set) var touched: [Int] = []
    private var run: Int32 = 0

    mutating func begin(_ kinds: RowKinds) {
        if run == .max { (run, slots) = (0, []) }
        run += 1
        if slots.count < kinds.count { slots.append(contentsOf: repeatElement(Slot(), count: kinds.count - slots.count)) }
    }

    /// Whether it is known what the rows of this run and kind are.
    func knows(_ kind: Int) -> Bool { slots[kind].run == run }

    mutating func learn(_ kind: Int, _ sample: (series: Int, value: Double)?) {
        slots[kind] = Slot(run: run, number: Int32(sample?.series ?? -1), value: sample?.value ?? 0)
    }

    /// Writes one row of each kind that is not known, and returns their count. The caller has to ``learn(_:_:)`` all of them.
    ///
    /// - Parameter unknown: has room for all rows.
    mutating func claimUnknown(_ rows: RunRows, _ kinds: RowKinds, into unknown: UnsafeMutableBufferPointer<Int>) -> Int {
        var count = 0
        slots.withUnsafeMutableBufferPointer { [run] slots in
            let slots = slots
            // Without a branch, because with many kinds it is unpredictable.
            // swift-format-ignore: ReplaceForEachWithForLoop
            rows.forEach { row in
                let kind = kinds[row]
                unknown[count] = row
                count &+= slots[kind].run == run ? 0 : 1
                slots[kind].run = run
            }
        }
        return count
    }

    /// Adds rows up to the first one of an unknown kind, and returns how many it has looked at and how many of them count.
    mutating func add(_ rows: RunRows, _ kinds: RowKinds, of batch: LogBatch, countsBytes: Bool, series: Int) -> (done: Int, passed: Int) {
        if totals.count < series {
            totals.append(contentsOf: repeatElement((rows: Int64(0), bytes: Int64(0)), count: series - totals.count))
        }
        switch rows {
        case .all(let range): return add(range, kinds, of: batch, countsBytes: countsBytes)
        case .listed(let listed): return add(listed, kinds, of: batch, countsBytes: countsBytes)
        }
    }

    @inline(__always)
    private mutating func add(_ rows: some Sequence<some BinaryInteger>, _ kinds: RowKinds, of batch: LogBatch, countsBytes: Bool)
        -> (done: Int, passed: Int)
    {
        var touched = exchange(&self.touched, with: [])
        defer { self.touched = touched }
        return totals.withUnsafeMutableBufferPointer { [slots, run] totals in
            var (done, passed) = (0, 0)
            for number in rows {
                let row = Int(truncatingIfNeeded: number)
                let slot = slots[kinds[row]]
                guard slot.run == run else { break }
                done &+= 1
                guard let series = slot.series else { continue }
                if totals[series].rows == 0 { touched.append(series) }
                totals[series].rows &+= 1
                if countsBytes { totals[series].bytes &+= Int64(batch.storedLineLength(row)) }
                passed &+= 1
            }
            return (done, passed)
        }
    }

    /// What was added counts no more.
    mutating func clear() {
        for series in touched { totals[series] = (0, 0) }
        touched.removeAll(keepingCapacity: true)
    }
}
