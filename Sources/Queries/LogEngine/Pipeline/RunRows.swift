import LogModel

/// Rows of one run, their times ascending: a range, or a list.
public enum RunRows {
    case all(Range<Int>)
    case listed(ArraySlice<UInt32>)

    @inline(__always)
    public func forEach<E: Error>(newestFirst: Bool = false, _ body: (Int) throws(E) -> Void) throws(E) {
        switch (self, newestFirst) {
        case (.all(let range), false): for row in range { try body(row) }
        case (.all(let range), true): for row in range.reversed() { try body(row) }
        case (.listed(let rows), false): for row in rows { try body(Int(row)) }
        case (.listed(let rows), true): for row in rows.reversed() { try body(Int(row)) }
        }
    }

    public var count: Int {
        switch self {
        case .all(let range): range.count
        case .listed(let rows): rows.count
        }
    }

    /// Row by its place among them.
    public subscript(place: Int) -> Int {
        switch self {
        case .all(let range): range.lowerBound + place
        case .listed(let rows): Int(rows[rows.startIndex + place])
        }
    }

    subscript(places: Range<Int>) -> RunRows {
        switch self {
        case .all(let range): .all(range.lowerBound + places.lowerBound..<range.lowerBound + places.upperBound)
        case .listed(let rows): .listed(rows[rows.startIndex + places.lowerBound..<rows.startIndex + places.upperBound])
        }
    }

    /// The first place behind `place` whose row is later than `time`; their count where there is none.
    func place(behind place: Int, later time: Timestamp, _ times: [Timestamp]) -> Int {
        // What is asked for mostly is near, or behind them all.
        if count == 0 || times[self[count - 1]] <= time { return count }
        var (low, step) = (place, 1)
        while low + step < count && times[self[low + step]] <= time { (low, step) = (low + step, 2 * step) }
        var high = min(low + step, count - 1)
        while high - low > 1 {
            let middle = (low + high) / 2
            if times[self[middle]] <= time { low = middle } else { high = middle }
        }
        return max(place + 1, high)
    }
}
