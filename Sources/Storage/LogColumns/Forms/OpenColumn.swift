import LogModel
import LogScan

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
    /// Every template with the column asks for these.
    var knownScalars: Scalars?
    var knownRule: (rule: ValueRule, holds: Bool)?
    /// The last result of ``codes(most:times:)``.
    var knownCodes: (codes: RowCodes?, most: Int)?

    /// - Parameter picks: the numbers of the wanted values, ascending; nil: all.
    init(_ column: Column, _ frames: ColumnFrames, only picks: [Int]? = nil, times: [Timestamp]? = nil) throws(FormatError) {
        let choice = ValueChoice(frames: frames, count: column.count, picks: picks, longest: column.stamp.longest, times: times)
        count = choice.wantedCount
        self.frames = frames
        try column.form.open(choice, into: self)
    }

    /// Values that were computed instead of stored.
    init(_ cursor: ColumnCursor, count: Int, _ frames: ColumnFrames) {
        self.count = count
        self.frames = frames
        add(cursor)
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
        let memory = frames.memory
        let (cursors, around) = (memory.copy(pieces.map { $0.cursor }), memory.copy(pieces.map { $0.text } + [memory.copy(tail)]))
        var capacity = 64 * count + 4096
        while capacity < 1 << 30 {
            var writer = ValueWriter(count: count, capacity: capacity, memory)
            writer.write(0..<count, of: cursors, around: around, time: times)
            if let texts = writer.texts { return texts }
            capacity *= 4
        }
        throw FormatError(.invalid("cannot render a value"), at: 0)
    }

}
