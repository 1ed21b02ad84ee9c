import LogModel
import LogScan

/// Keys that find a long run of digits in the ID index, also as a part of a longer one
/// (docs/format/segment.md, "Pieces").
///
/// A run leaves pieces at such distances that each window of it contains one. A search looks up all
/// pieces of a window.
struct DigitPieces {
    static let decimal = DigitPieces(window: 12, length: 9, isHex: false)
    static let hex = DigitPieces(window: 16, length: 8, isHex: true)

    /// The digits of the shortest run that is found.
    let window: Int
    private let length: Int
    private let isHex: Bool

    private static let wordBytes = 8
    /// The lowest bit of each byte of a word.
    private static let ones: UInt64 = 0x0101_0101_0101_0101

    /// Calls `body` with the key of each piece that a text leaves.
    @inline(__always)
    func forEachKey(in text: UnsafeBufferPointer<UInt8>, _ body: (UInt64) -> Void) {
        // Each window contains one of the probed words, and few words of other text have only digits.
        let probeStride = window &- Self.wordBytes &+ 1
        var probe = window &- Self.wordBytes
        while probe &+ Self.wordBytes <= text.count {
            guard hasOnlyDigits(text, at: probe) else {
                probe &+= probeStride
                continue
            }
            var start = probe
            var end = probe &+ Self.wordBytes
            while start >= Self.wordBytes && hasOnlyDigits(text, at: start &- Self.wordBytes) {
                start &-= Self.wordBytes
            }
            while start > 0 && isDigit(text[start &- 1]) { start &-= 1 }
            while end &+ Self.wordBytes <= text.count && hasOnlyDigits(text, at: end) {
                end &+= Self.wordBytes
            }
            while end < text.count && isDigit(text[end]) { end &+= 1 }
            // Counted from the end, the pieces of a timestamp lack its last digits, and so repeat.
            for piece in stride(from: end &- window, through: start, by: length &- window &- 1) {
                body(key(text, at: piece))
            }
            probe = end &+ probeStride
        }
    }

    /// Returns the keys of the last window, and of the first if that has other digits; none if the
    /// run is too short.
    func keys(ofNeedle run: ArraySlice<UInt8>) -> [[UInt64]] {
        guard run.count >= window else { return [] }
        let usesBothEnds = run.count > window + length / 2 && !isHex
        let starts = usesBothEnds ? [run.count - window, 0] : [run.count - window]
        return run.withUnsafeBufferPointer { text in
            starts.map { start in (start...start + window - length).map { key(text, at: $0) } }
        }
    }

    @inline(__always)
    private func isDigit(_ byte: UInt8) -> Bool { hasOnlyDigits(UInt64(byte) &* Self.ones) }

    @inline(__always)
    private func hasOnlyDigits(_ text: UnsafeBufferPointer<UInt8>, at start: Int) -> Bool {
        hasOnlyDigits(Self.word(text, at: start))
    }

    /// Without branches, since letters and digits alternate at random in an ID.
    @inline(__always)
    private func hasOnlyDigits(_ word: UInt64) -> Bool {
        let highBits = Self.ones &* 0x80
        let ascii = word & ~highBits
        let digits = Self.marks(ascii, from: 0x30, through: 0x39)
        let letters = isHex ? Self.marks(ascii | (Self.ones &* 0x20), from: 0x61, through: 0x66) : 0
        return (digits | letters) & ~word & highBits == highBits
    }

    /// Sets the high bit of each byte that is in the range.
    @inline(__always)
    private static func marks(_ ascii: UInt64, from first: UInt64, through last: UInt64) -> UInt64 {
        (ascii &+ ones &* (0x80 &- first)) & ~(ascii &+ ones &* (0x7F &- last))
    }

    /// The first byte is the highest.
    @inline(__always)
    private static func word(_ text: UnsafeBufferPointer<UInt8>, at start: Int) -> UInt64 {
        UInt64(
            bigEndian: UnsafeRawBufferPointer(text).loadUnaligned(
                fromByteOffset: start, as: UInt64.self))
    }

    @inline(__always)
    private func key(_ text: UnsafeBufferPointer<UInt8>, at start: Int) -> UInt64 {
        let word = Self.word(text, at: start)
        // The value of each digit, which is then packed from a byte into four bits.
        var digits = (word & (Self.ones &* 15)) &+ ((word >> 6) & Self.ones) &* 9
        digits = (digits | digits >> 4) & 0x00FF_00FF_00FF_00FF
        digits = (digits | digits >> 8) & 0x0000_FFFF_0000_FFFF
        digits = (digits | digits >> 16) & 0xFFFF_FFFF
        digits |= UInt64(truncatingIfNeeded: length) << 32
        if length > Self.wordBytes {
            digits = digits << 4 | UInt64(text[start &+ Self.wordBytes] & 15)
        }
        return ByteHash.mix(ByteHash.mix(digits ^ 0x3C6E_F372_FE94_F82B))
    }
}

/// Collects the ``DigitPieces`` of a block that was just encoded.
struct PieceSurvey {
    /// Unless the block also has narrower IDs, the pieces of hexadecimal runs may add this share to it.
    private static let blockBytesPerKey = 50
    /// A block that compresses well is small, but costs no less to read.
    private static let lineBytesPerKey = 500

    private var hexKeys: [UInt64] = []
    private var hasNarrowIDs = false
    private let frames: ColumnFrames
    private let lineBytes: Int

    /// - Parameters:
    ///   - joinsDigits: the templates whose runs may reach beyond a value. Their lines are examined
    ///     whole.
    ///   - keys: gets the pieces of numbers.
    init(
        _ block: ColumnBlock, lineBytes: Int, joinsDigits: [Bool], keys: inout KeyBuilder
    ) throws(FormatError) {
        frames = block.frames
        self.lineBytes = lineBytes
        for column in block.index.columns { try examine(column, &keys) }
        guard joinsDigits.contains(true) else { return }
        var lines: [UInt8] = []
        var ends: [UInt32] = []
        try block.render(
            block.rows(ofTemplates: joinsDigits), bytesMax: lineBytes, into: &lines, ends: &ends)
        lines.withUnsafeBufferPointer { lines in
            var start = 0
            for end in ends.lazy.map({ Int($0) }) where end > start {
                examine(UnsafeBufferPointer(rebasing: lines[start..<end]), hasHex: true, &keys)
                start = end
            }
        }
    }

    /// Adds the hexadecimal pieces if they are worth their size, and returns the kinds that are indexed.
    func finish(blockBytes: Int, _ keys: inout KeyBuilder) -> SegmentSummary.Texts.Flags {
        let keysMax = max(blockBytes / Self.blockBytesPerKey, lineBytes / Self.lineBytesPerKey)
        guard hasNarrowIDs || hexKeys.count <= keysMax else { return .indexedNumbers }
        for key in hexKeys { keys.addID(key) }
        return [.indexedNumbers, .indexedHex]
    }

    private mutating func examine(_ column: Column, _ keys: inout KeyBuilder) throws(FormatError) {
        guard column.stamp.longestWord >= DigitPieces.decimal.window else { return }
        switch column.form {
        case is TimesForm, is ClockForm: break
        case let form as DictionaryForm: try examine(form.values, &keys)
        case let form as ShapeForm: for part in form.parts { try examine(part, &keys) }
        case let form as FieldsForm: for field in form.fields { try examine(field.column, &keys) }
        default:
            let isNarrowID = (column.form as? HexForm)?.width == DigitPieces.hex.window
            hasNarrowIDs = hasNarrowIDs || isNarrowID
            // Numbers have no letters, and a narrow ID has its own key.
            let hasHex =
                !isNarrowID && !column.stamp.classes.isDisjoint(with: [.lowerHex, .upperHex])
            let values = try OpenColumn(column, frames).written { _ in 0 }
            for value in 0..<values.count { examine(values[value].buffer, hasHex: hasHex, &keys) }
        }
    }

    @inline(__always)
    private mutating func examine(
        _ text: UnsafeBufferPointer<UInt8>, hasHex: Bool, _ keys: inout KeyBuilder
    ) {
        DigitPieces.decimal.forEachKey(in: text) { keys.addID($0) }
        if hasHex { DigitPieces.hex.forEachKey(in: text) { hexKeys.append($0) } }
    }
}
