import LogModel

/// Cuts a line into the text of a template and slots: one pass, quick rather than clever.
///
/// The template is the line with a zero byte in the place of each slot, so that a line with a zero byte cannot be cut. The scalars of
/// a JSON line are slots, and any other line gets a shape (LineParser+Shapes.swift).
///
///     {"status":200,"ok":true}       →  "{\"status\":\0,\"ok\":\0}"    200, true
struct LineParser: ~Copyable {
    /// JSON and metadata with more slots are better stored by field.
    private static let objectSlotsMax = 512
    static let lineBytesMax = ByteMarks.lineBytesMax

    /// The template of the line parsed last.
    let template = UnsafeMutablePointer<UInt8>.allocate(capacity: 2 * lineBytesMax + 8)
    private(set) var templateBytes = 0
    /// Of its slots start and end in the line, by turns.
    let slots = UnsafeMutablePointer<UInt32>.allocate(capacity: 2 * lineBytesMax + 2)
    private(set) var slotCount = 0
    private var textStart = 0
    /// Whether the template is a shape.
    private(set) var isShape = false
    private var slotsMax = 0

    /// How far the line is cut.
    var position: (templateBytes: Int, slotCount: Int, textStart: Int) {
        get { (templateBytes, slotCount, textStart) }
        set { (templateBytes, slotCount, textStart) = newValue }
    }

    deinit {
        template.deallocate()
        slots.deallocate()

    }

    /// False: the line is not worth it, or cannot be cut.
    mutating func parse(_ line: UnsafePointer<UInt8>, _ marks: ByteMarks.Line) -> Bool {
        let count = marks.count
        start()
        let isJSON = count >= 2 && line[0] == UInt8(ascii: "{") && line[count - 1] == UInt8(ascii: "}")
        if isJSON && (count == 2 || (1..<count).first { line[$0] > 0x20 }.map { line[$0] } == UInt8(ascii: "\"")) {
            guard json(line, marks, from: 0, isInText: false) != nil else { return false }
        } else {
            isShape = true
            slotsMax = .max
            guard shape(line, marks) else { return false }
        }
        appendText(line, count)
        return true
    }

    /// The same of a text of ``MetadataText``: values are slots.
    mutating func parseMetadata(_ text: UnsafePointer<UInt8>, _ count: Int) -> Bool {
        if count > Self.lineBytesMax { return false }
        start()
        var from = 0
        for at in 0..<count {
            if text[at] == MetadataText.nameEnd { from = at + 1 }
            if text[at] == MetadataText.valueEnd && !emit(text, from, at) { return false }
        }
        appendText(text, count)
        return true
    }

    private mutating func start() {
        (templateBytes, slotCount, textStart) = (0, 0, 0)
        isShape = false
        slotsMax = Self.objectSlotsMax
    }

    /// Makes text again of the slots that end after a position.
    mutating func removeSlots(after position: Int) {
        while slotCount > 0 && textStart > position {
            slotCount -= 1
            textStart = slotCount == 0 ? 0 : Int(slots[2 * slotCount - 1])
            templateBytes -= Int(slots[2 * slotCount]) - textStart + 1
        }
    }

    @inline(__always)
    private mutating func appendText(_ line: UnsafePointer<UInt8>, _ end: Int) {
        let bytes = end - textStart
        ShortBytes.copy(line + textStart, to: template + templateBytes, bytes)
        templateBytes += bytes
    }

    /// False: too many slots, or two without text between them.
    @inline(__always)
    mutating func emit(_ line: UnsafePointer<UInt8>, _ from: Int, _ to: Int) -> Bool {
        if slotCount == slotsMax || slotCount > 0 && from == textStart { return false }
        appendText(line, from)
        template[templateBytes] = 0
        templateBytes += 1
        slots[2 * slotCount] = UInt32(truncatingIfNeeded: from)
        slots[2 * slotCount + 1] = UInt32(truncatingIfNeeded: to)
        slotCount += 1
        textStart = to
        return true
    }

    /// Where the string that begins behind the quote before `from` ends; `count` when it does not.
    @inline(__always)
    func stringEnd(_ line: UnsafePointer<UInt8>, _ from: Int, _ marks: ByteMarks.Line) -> Int {
        var at = marks.next(.inString, from: from)
        while at < marks.count && line[at] != UInt8(ascii: "\"") {
            let hasZero = line[at] == 0 || at &+ 1 < marks.count && line[at &+ 1] == 0
            at = hasZero ? marks.count : marks.next(.inString, from: at &+ 2)
        }
        return at
    }

    /// Returns where it has stopped; nil if the text cannot be cut as JSON.
    ///
    /// - Parameter isInText: it stops after the object, which must begin with a key and be closed.
    @inline(__always)
    private mutating func json(_ line: UnsafePointer<UInt8>, _ marks: ByteMarks.Line, from start: Int, isInText: Bool) -> Int? {
        let count = marks.count
        var at = start
        var depth = 0
        while at < count {
            let byte = line[at]
            switch byte {
            case UInt8(ascii: "\""):
                let end = stringEnd(line, at + 1, marks)
                if end >= count { return nil }
                var next = end + 1
                while next < count && (line[next] == UInt8(ascii: " ") || isShape && line[next] &- 1 < 0x20) { next += 1 }
                if next < count && line[next] == UInt8(ascii: ":") {
                    at = next + 1
                } else {
                    if isInText && at == start + 1 { return nil }
                    guard nested(line, at + 1..<end, marks) || emit(line, at + 1, end) else { return nil }
                    at = end + 1
                }
            case UInt8(ascii: "0")...UInt8(ascii: "9"), UInt8(ascii: "-"), UInt8(ascii: "a")...UInt8(ascii: "z"):
                let from = at
                while at < count && !Self.endsScalar(line[at]) { at += 1 }
                if isShape && (marks.next(.tokenEnd, from: from) < at || Self.endsSentence(line[at - 1])) { return nil }
                guard emit(line, from, at) else { return nil }
            case 0: return nil
            case UInt8(ascii: "=") where isShape, UInt8(ascii: "'") where isShape, UInt8(ascii: "\\") where isShape: return nil
            default:
                at += 1
                if isInText && byte == UInt8(ascii: "{") { depth += 1 }
                if isInText && byte == UInt8(ascii: "}") { depth -= 1 }
                if isInText && depth == 0 { return at }
            }
        }
        return isInText ? nil : at
    }

    /// Cuts a JSON object behind a header, and returns its end; nil, and nothing is cut, if there is none.
    @inline(never)
    mutating func object(_ line: UnsafePointer<UInt8>, _ marks: ByteMarks.Line, from start: Int) -> Int? {
        let before = position
        if let end = json(line, marks, from: start, isInText: true) { return end }
        position = before
        return nil
    }

    @inline(__always)
    static func endsScalar(_ byte: UInt8) -> Bool {
        byte == UInt8(ascii: ",") || byte == UInt8(ascii: "}") || byte == UInt8(ascii: "]") || byte <= 32
    }

    /// Returns the end of a value without the punctuation after it.
    @inline(__always)
    static func valueEnd(_ line: UnsafePointer<UInt8>, _ from: Int, _ wordEnd: Int) -> Int {
        var end = wordEnd
        while end > from, isPunctuation(line[end - 1]) { end -= 1 }
        return end
    }

    private static func isPunctuation(_ byte: UInt8) -> Bool {
        switch Unicode.Scalar(byte) {
        case ",", ";", ")", "]", "}": true
        default: false
        }
    }

    /// Of `31ms` the end of the number; what has no unit ends where it ends.
    @inline(__always)
    func numberEnd(_ line: UnsafePointer<UInt8>, _ from: Int, _ end: Int) -> Int {
        // `%`, and the letters that units end in: `B`, `h`, `m`, `s`.
        let letters: UInt64 = 1 << 2 | 1 << 40 | 1 << 45 | 1 << 51
        guard from < end, letters &>> UInt64(line[end &- 1]) & UInt64(line[end &- 1] >> 6) & 1 == 1 || line[end &- 1] == UInt8(ascii: "%"),
            Bytes.isDigit(line[from])
        else { return end }
        return unitStart(line, from, end)
    }

    private func unitStart(_ line: UnsafePointer<UInt8>, _ from: Int, _ end: Int) -> Int {
        var at = from
        while at < end && (Bytes.isDigit(line[at]) || line[at] == UInt8(ascii: ".")) { at += 1 }
        let unit = end - at
        if unit > 3 { return end }
        let last = line[end - 1]
        if unit == 1 { return [UInt8(ascii: "s"), UInt8(ascii: "m"), UInt8(ascii: "h"), UInt8(ascii: "%")].contains(last) ? at : end }
        // ns us µs ms, KB kB MB GB, KiB MiB GiB
        if last == UInt8(ascii: "s") {
            return line[at] > 0x7F || [UInt8(ascii: "n"), UInt8(ascii: "u"), UInt8(ascii: "m")].contains(line[at]) && unit == 2 ? at : end
        }
        if last == UInt8(ascii: "B") {
            return [UInt8(ascii: "K"), UInt8(ascii: "k"), UInt8(ascii: "M"), UInt8(ascii: "G")].contains(line[at]) ? at : end
        }
        return end
    }
}
