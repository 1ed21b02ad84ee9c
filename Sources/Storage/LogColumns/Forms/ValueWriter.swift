import LogModel

/// Writes values of columns out, one behind the other.
struct ValueWriter {
    private var out: LineBuffer
    private let ends: UnsafeMutablePointer<UInt32>
    private let countMax: Int
    private var count = 0

    init(count: Int, capacity: Int, _ memory: ColumnMemory) {
        (out, ends, countMax) = (
            LineBuffer(memory.allocate(UInt8.self, capacity), capacity: capacity), memory.allocate(UInt32.self, count), count
        )
    }

    /// Nil: there was no room for all, or one cannot be written.
    var texts: StoredTexts? {
        count < countMax ? nil : StoredTexts(bytes: Stored(out.base, count: out.count), ends: Stored(ends, count: count))
    }

    /// - Parameters:
    ///   - around: what stands before, between and behind the cursors.
    ///   - time: of the row of a value, by its place among all that are written.
    mutating func write(_ values: Range<Int>, of cursors: Stored<ColumnCursor>, around: Stored<Stored<UInt8>>, time: (Int) -> Timestamp) {
        precondition(values.count <= countMax - count)
        if cursors.count == 1 && cursors[0].kind == .integers && cursors[0].numbers[values].buffer.reduce(0, |) >= 0 {
            return write(cursors[0].numbers[values], before: around[0], after: around[1])
        }
        let readsTimes = cursors.buffer.contains { $0.kind == .times || $0.kind == .clock }
        let (ends, first, tail) = (ends, cursors.buffer.baseAddress!, around[cursors.count])
        var (out, count) = (out, count)
        for value in values {
            let time = readsTimes ? time(count) : 0
            for at in 0..<cursors.count {
                if around[at].count > 0 && !out.append(around[at]) { return }
                guard ColumnCursor.append(first + at, value, time: time, to: &out) else { return }
            }
            if tail.count > 0 && !out.append(tail) { return }
            ends[count] = UInt32(truncatingIfNeeded: out.count)
            count &+= 1
        }
        (self.out, self.count) = (out, count)
    }

    /// Values such as `u123` and `15ms`.
    @inline(never)
    private mutating func write(_ numbers: Stored<Int64>, before: Stored<UInt8>, after: Stored<UInt8>) {
        var (out, count) = (out, count)
        let ends = ends
        for number in numbers.buffer {
            if before.count > 0 && !out.append(before) { return }
            guard out.append(digits: number, width: 1) else { return }
            if after.count > 0 && !out.append(after) { return }
            ends[count] = UInt32(truncatingIfNeeded: out.count)
            count &+= 1
        }
        (self.out, self.count) = (out, count)
    }
}
