/// Cuts a line into the text of a template and slots: one pass, quick rather than clever.
///
/// Scalars of a JSON line, values of `key=value`, quoted strings and tokens with a digit are slots; delimiters, keys and words are text.
/// The template is the line with a zero byte in the place of each slot, so that a line with a zero byte cannot be cut.
///
///     GET /api/cart/17 200 31ms      →  "GET \0 \0 \0ms"    /api/cart/17, 200, 31
///     level=info msg="cache hit" n=  →  "level=\0 msg=\"\0\" n=\0"    info, cache hit, (nothing)
///     WARN Order{id=7,tag='a b'}     →  "WARN Order{id=\0,tag='\0'}"    7, a b
///     {"status":200,"ok":true}       →  "{\"status\":\0,\"ok\":\0}"    200, true
struct LineParser: ~Copyable {
    static let slotsMax = 512
    static let lineBytesMax = ByteMarks.lineBytesMax

    /// The template of the line parsed last.
    let template = UnsafeMutablePointer<UInt8>.allocate(capacity: lineBytesMax + slotsMax + 8)
    private(set) var templateBytes = 0
    /// Of its slots start and end in the line, by turns.
    let slots = UnsafeMutablePointer<UInt32>.allocate(capacity: 2 * slotsMax)
    private(set) var slotCount = 0
    private var textStart = 0
    /// Whether lines that are nested in JSON strings are cut too.
    var cutsNestedLines = false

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
        if !(isJSON && json(line, marks, from: 0, isInText: false) != nil) {
            start()
            guard text(line, marks) else { return false }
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
        if slotCount == Self.slotsMax || slotCount > 0 && from == textStart { return false }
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
    private func stringEnd(_ line: UnsafePointer<UInt8>, _ from: Int, _ marks: ByteMarks.Line) -> Int {
        var at = marks.next(.inString, from: from)
        while at < marks.count && line[at] != UInt8(ascii: "\"") { at = line[at] == 0 ? marks.count : marks.next(.inString, from: at &+ 2) }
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
                while next < count && line[next] == UInt8(ascii: " ") { next += 1 }
                if next < count && line[next] == UInt8(ascii: ":") {
                    at = next + 1
                } else {
                    if isInText && at == start + 1 { return nil }
                    guard cutsNestedLines && nested(line, at + 1..<end, marks) || emit(line, at + 1, end) else { return nil }
                    at = end + 1
                }
            case UInt8(ascii: "0")...UInt8(ascii: "9"), UInt8(ascii: "-"), UInt8(ascii: "a")...UInt8(ascii: "z"):
                let from = at
                while at < count && !Self.endsScalar(line[at]) { at += 1 }
                guard emit(line, from, at) else { return nil }
            case 0: return nil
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
    private mutating func object(_ line: UnsafePointer<UInt8>, _ marks: ByteMarks.Line, from start: Int) -> Int? {
        let before = position
        if let end = json(line, marks, from: start, isInText: true) { return end }
        position = before
        return nil
    }

    @inline(__always)
    static func endsScalar(_ byte: UInt8) -> Bool {
        byte == UInt8(ascii: ",") || byte == UInt8(ascii: "}") || byte == UInt8(ascii: "]") || byte <= 32
    }

    private mutating func text(_ line: UnsafePointer<UInt8>, _ marks: ByteMarks.Line) -> Bool {
        var at = 0
        // Each further attempt could read all of the line again.
        var mayHaveObject = cutsNestedLines
        while true {
            let found = marks.next(.slot, from: at)
            if found == marks.count { return true }
            if line[found] == UInt8(ascii: "\"") {
                if mayHaveObject && found > at && line[found &- 1] == UInt8(ascii: "{") {
                    let end = object(line, marks, from: found &- 1)
                    mayHaveObject = end != nil
                    at = end ?? found
                    continue
                }
                let end = stringEnd(line, found &+ 1, marks)
                if end < marks.count && !emit(line, found &+ 1, end) { return false }
                at = (end < marks.count ? end : found) &+ 1
                continue
            }
            if line[found] == 0 { return false }
            // The word with this digit, or before this equals sign.
            let from = marks.behindLast(.wordEnd, from: at, to: found)
            at = marks.next(.wordEnd, from: found)
            if at < marks.count && line[at] == UInt8(ascii: "=") && !Self.isDigit(line[from]) {
                at &+= 1
                if from < found && !value(line, marks, &at) { return false }
                continue
            }
            var end = at
            while end > from &+ 1 && (line[end &- 1] == UInt8(ascii: ":") || line[end &- 1] == UInt8(ascii: ".")) { end &-= 1 }
            guard emit(line, from, numberEnd(line, from, end)) else { return false }
        }
    }

    private static func isDigit(_ byte: UInt8) -> Bool { byte &- 48 < 10 }

    /// What stands behind `key=`.
    @inline(__always)
    private mutating func value(_ line: UnsafePointer<UInt8>, _ marks: ByteMarks.Line, _ at: inout Int) -> Bool {
        if at < marks.count && line[at] == UInt8(ascii: "\"") { return true }
        let from = at
        at = marks.next(.space, from: at)
        if at > from, line[from] == UInt8(ascii: "'") || marks.next(.wordEnd, from: from) < at {
            return punctuatedValue(line, marks, from, &at)
        }
        return emit(line, from, numberEnd(line, from, at))
    }

    /// A value that is in single quotes, is an object, or ends before the word does.
    ///
    /// - Parameter at: the end of the word; it becomes the place where cutting continues.
    @inline(never)
    private mutating func punctuatedValue(_ line: UnsafePointer<UInt8>, _ marks: ByteMarks.Line, _ from: Int, _ at: inout Int) -> Bool {
        func isOne(of bytes: StaticString, at place: Int) -> Bool {
            UnsafeBufferPointer(start: bytes.utf8Start, count: bytes.utf8CodeUnitCount).contains(line[place])
        }
        if isOne(of: "'", at: from), let end = (from + 1..<marks.next(.inString, from: from)).first(where: { isOne(of: "'", at: $0) }) {
            at = end + 1
            return emit(line, from + 1, end)
        }
        if isOne(of: "{", at: from) && at > from + 1 && isOne(of: "\"", at: from + 1) {
            at = from
            return true
        }
        var end = at
        // The next pair may follow in the same word.
        if let sign = (from..<at).first(where: { isOne(of: "=", at: $0) }) {
            let key = marks.behindLast(.wordEnd, from: from, to: sign)
            if key > from && key < sign && isOne(of: ",;|([{", at: key - 1) && !Self.isDigit(line[key]) {
                at = key
                end = key - 1
            }
        }
        return emit(line, from, numberEnd(line, from, Self.valueEnd(line, from, end)))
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
            Self.isDigit(line[from])
        else { return end }
        return unitStart(line, from, end)
    }

    private func unitStart(_ line: UnsafePointer<UInt8>, _ from: Int, _ end: Int) -> Int {
        var at = from
        while at < end && (Self.isDigit(line[at]) || line[at] == UInt8(ascii: ".")) { at += 1 }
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
