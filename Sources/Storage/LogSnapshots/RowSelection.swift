import LogModel
import LogScan

/// Gathers the rows that count; as long as that is all of them there is no list.
struct RowSelection {
    private let total: Int
    private var listed: [UInt32] = []
    /// Rows 0..<dense all count so far, and `listed` is empty.
    private var dense: Int? = 0

    init(total: Int) { self.total = total }

    /// Adds ascending rows behind all that were added before, but for `copies`, which are ascending rows among them.
    mutating func add(_ rows: Range<Int>, without copies: [UInt32]) {
        if let count = dense {
            if copies.isEmpty && rows.lowerBound == count {
                dense = rows.upperBound
                return
            }
            listed = RowLists.all(0..<count)
            dense = nil
        }
        if copies.isEmpty {
            listed += RowLists.all(rows)
            return
        }
        var next = copies.makeIterator()
        var copy = next.next()
        for row in UInt32(rows.lowerBound)..<UInt32(rows.upperBound) {
            if row == copy { copy = next.next() } else { listed.append(row) }
        }
    }

    /// Nil: all rows.
    var rows: [UInt32]? {
        guard let count = dense else { return listed }
        return count == total ? nil : RowLists.all(0..<count)
    }
}

extension LogBatch {
    /// Leaves of the rows that count the `most` oldest or newest, and all others of the time of the last one: which of those comes first,
    /// storage does not know.
    mutating func keepFirst(_ most: Int, _ order: ScanRequest.Order) {
        guard most > 0, selection?.count ?? count > most else { return }
        let rows = selection ?? RowLists.all(0..<count)
        var times: [Timestamp] = []
        if selection == nil {
            // Rows of a run ascend: no more of it can be among them.
            for run in runs { times += timestamps[order == .oldestFirst ? run.rows.prefix(most) : run.rows.suffix(most)] }
        } else {
            times = rows.map { timestamps[Int($0)] }
        }
        times.sort()
        switch order {
        case .oldestFirst:
            let last = times[most - 1]
            selection = rows.filter { timestamps[Int($0)] <= last }
        case .newestFirst:
            let last = times[times.count - most]
            selection = rows.filter { timestamps[Int($0)] >= last }
        }
    }
}
