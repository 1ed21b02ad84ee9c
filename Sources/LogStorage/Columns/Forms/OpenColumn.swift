import LogModel

/// A column whose values are at hand: texts and values by turns, more than one value only where it has a shape.
final class OpenColumn {
    struct Piece {
        var text: Stored<UInt8>
        var cursor: ColumnCursor
    }

    /// Values at hand.
    let count: Int
    private(set) var pieces: [Piece] = []
    /// Behind the last piece.
    private(set) var tail: [UInt8] = []
    private let frames: ColumnFrames
    private var texts: StoredTexts?

    /// - Parameter picks: the numbers of the wanted values, ascending; nil: all.
    init(_ column: Column, _ frames: ColumnFrames, only picks: [Int]? = nil) throws(FormatError) {
        let choice = ValueChoice(frames: frames, count: column.count, picks: picks)
        count = choice.wantedCount
        self.frames = frames
        try column.form.open(choice, into: self)
    }

    func add(_ text: [UInt8]) { tail += text }

    func add(_ cursor: ColumnCursor) {
        pieces.append(Piece(text: frames.memory.copy(tail), cursor: cursor))
        tail = []
    }

    /// Nil: values have a shape, or text around them.
    var plain: ColumnCursor? { pieces.count == 1 && tail.isEmpty && pieces[0].text.count == 0 ? pieces[0].cursor : nil }

    /// All values, written one behind the other.
    func written(_ times: (Int) -> Timestamp) throws(FormatError) -> StoredTexts {
        if let texts { return texts }
        let made = try makeTexts(times)
        texts = made
        return made
    }

    private func makeTexts(_ times: (Int) -> Timestamp) throws(FormatError) -> StoredTexts {
        if let cursor = plain, cursor.kind == .texts { return cursor.texts }
        var capacity = 64 * count + 4096
        while capacity < 1 << 30 {
            var ends: [UInt32] = []
            ends.reserveCapacity(count)
            let bytes = frames.memory.make(UInt8.self, capacity) { memory in
                var out = LineBuffer(memory, capacity: capacity)
                write(times, &ends, to: &out)
            }
            if ends.count == count { return StoredTexts(bytes: bytes, ends: frames.memory.copy(ends)) }
            capacity *= 4
        }
        throw FormatError(.invalid("a value that cannot be written"), at: 0)
    }

    private func write(_ times: (Int) -> Timestamp, _ ends: inout [UInt32], to out: inout LineBuffer) {
        let (tail, cursors, texts) = (frames.memory.copy(tail), frames.memory.copy(pieces.map { $0.cursor }).buffer, pieces.map { $0.text })
        let readsTimes = pieces.contains { $0.cursor.kind == .times || $0.cursor.kind == .clock }
        for index in 0..<count {
            let time = readsTimes ? times(index) : 0
            for at in cursors.indices {
                guard out.append(texts[at]), ColumnCursor.append(cursors.baseAddress! + at, index, time: time, to: &out) else { return }
            }
            guard out.append(tail) else { return }
            ends.append(UInt32(out.count))
        }
    }
}
