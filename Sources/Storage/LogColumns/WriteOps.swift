import LogModel

/// A text, and the value after it.
struct WriteOp {
    var text: Stored<UInt8>
    /// Nil: the last text has no value after it.
    var cursor: UnsafePointer<ColumnCursor>?
    var column: Int

    /// - Parameter next: of each column the number of its next value.
    @inline(__always)
    func write(_ next: UnsafePointer<Int>, time: Timestamp, to out: inout LineBuffer) -> Bool {
        guard out.append(text) else { return false }
        guard let cursor else { return true }
        return ColumnCursor.append(cursor, next[column], time: time, to: &out)
    }
}

/// Turns texts and columns into the shortest sequence of ``WriteOp``s: constants become text.
struct WriteOps {
    private let memory: ColumnMemory
    private var ops: [WriteOp] = []
    private var text: [UInt8] = []

    init(_ memory: ColumnMemory) { self.memory = memory }

    mutating func add(_ bytes: some Sequence<UInt8>) { text.append(contentsOf: bytes) }

    mutating func add(_ open: OpenColumn, column: Int) {
        for piece in open.pieces {
            add(piece.text.buffer)
            guard piece.cursor.kind != .constant else {
                add(piece.cursor.texts.bytes.buffer)
                continue
            }
            let cursor = memory.allocate(ColumnCursor.self, 1)
            cursor.initialize(to: piece.cursor)
            close(cursor, column)
        }
        add(open.tail)
    }

    /// Returns the sequence, and begins another.
    mutating func finish() -> Stored<WriteOp> {
        if !text.isEmpty { close(nil, 0) }
        defer { ops.removeAll(keepingCapacity: true) }
        return memory.copy(ops)
    }

    private mutating func close(_ cursor: UnsafePointer<ColumnCursor>?, _ column: Int) {
        ops.append(WriteOp(text: memory.copy(text), cursor: cursor, column: column))
        text.removeAll(keepingCapacity: true)
    }
}
