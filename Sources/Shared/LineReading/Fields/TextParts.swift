import LogModel

/// Locates the `name=value` pairs and the JSON objects of a text as a person reads them. Quoted
/// text has neither.
///
///     ERROR no stock for Order{id=7, note='red, small'} url=/pay?id=7 {"status":502}
///
/// No limit counts bytes, so that a template of the text shows what its lines have.
public struct TextParts {
    public struct Pair {
        public var key: Range<Int>
        /// Without quotes, and with escapes.
        public var value: Range<Int>
        public var quote: UInt8?
        /// Whether only spaces separate it from its neighbours, as in logfmt.
        public var standsAlone: Bool
    }

    public enum Part {
        case pair(Pair)
        /// It extends to the end of the text if it is not closed.
        case object(Range<Int>)
    }

    private static let depthMax = 8
    private static let quote = UInt8(ascii: "\"")
    private static let apostrophe = UInt8(ascii: "'")
    private static let equalsSign = UInt8(ascii: "=")

    /// Whether a word without `=` has been passed, so that the text is no logfmt.
    public private(set) var hasProse = false
    /// The last `,`, `;`, `|` or `&` of which the bytes around it have decided whether it ends a value.
    public private(set) var lastSeparator = -1
    private let line: UnsafeRawBufferPointer
    private var at = 0
    private var wordStart = 0
    /// No key begins before it.
    private var keyFloor = 0
    private var lastSign = -1
    /// These keep the scan linear.
    private var hasOpenString = false
    private var hasOpenObject = false

    public init(_ line: UnsafeRawBufferPointer) { self.line = line }

    public mutating func next() -> Part? {
        while at < line.count {
            if hasProse { skipProse() }
            let byte = line[at]
            if byte <= 0x20 {
                if at > wordStart && lastSign < wordStart { hasProse = true }
                at += 1
                wordStart = at
                keyFloor = at
            } else if byte == Self.equalsSign {
                if let pair = takePair() { return .pair(pair) }
            } else if byte == Self.quote {
                at = (stringEnd(opening: at) ?? at) + 1
            } else if byte == UInt8(ascii: "{"), let object = takeObject() {
                return .object(object)
            } else {
                at += 1
            }
        }
        return nil
    }

    /// Advances towards the next byte that may begin a part, but not to the end.
    @inline(__always)
    private mutating func skipProse() {
        let start = at
        at = line.skip(from: start, to: line.count - 1) {
            $0.equal(to: "=") | $0.equal(to: "\"") | $0.equal(to: "{")
        }
        var word = at
        while word - ByteLanes.count >= start
            && ByteLanes(line, at: word - ByteLanes.count).spaces == 0
        {
            word -= ByteLanes.count
        }
        while word > start && line[word - 1] > 0x20 { word -= 1 }
        if word == start { return }
        wordStart = word
        keyFloor = word
    }

    /// Skips objects.
    public mutating func nextPair() -> Pair? {
        while let part = next() {
            if case .pair(let pair) = part { return pair }
        }
        return nil
    }

    /// Whether the word is read as one value when it follows `name=`, and has no brackets.
    public static func isWholeValue(_ word: UnsafeRawBufferPointer) -> Bool {
        if word.first?.isOne(of: "'=>") == true { return false }
        var parts = TextParts(word)
        let (end, bracket) = parts.unquotedEnd(from: 0)
        return end == word.count && bracket == nil
    }

    private mutating func stringEnd(opening: Int) -> Int? {
        if hasOpenString { return nil }
        let end = JSONScan.stringEnd(line, opening + 1, line.count)?.quote
        hasOpenString = end == nil
        return end
    }

    private mutating func takeObject() -> Range<Int>? {
        guard !hasOpenObject, let key = JSONScan.token(line, at + 1, line.count),
            line[key] == Self.quote,
            let keyEnd = stringEnd(opening: key),
            let colon = JSONScan.token(line, keyEnd + 1, line.count),
            line[colon] == UInt8(ascii: ":")
        else { return nil }
        let start = at
        let end = JSONScan.blockEnd(
            line, start, line.count, open: line[start], close: UInt8(ascii: "}"))
        hasOpenObject = end == nil
        at = end ?? start + 1
        keyFloor = at
        return start..<(end ?? line.count)
    }

    private mutating func takePair() -> Pair? {
        let sign = at
        let keyStart = self.keyStart(before: sign)
        let followsQuerySign = keyStart > keyFloor && line[keyStart - 1].isOne(of: "?&")
        let isQuery = followsQuerySign || line[keyStart] == UInt8(ascii: "/")
        let key = line[keyStart..<sign].drop { $0.isOne(of: "-.") }
        lastSign = sign
        at += 1
        defer { keyFloor = at }
        if isQuery {
            at = line[at...].prefix { $0 > 0x20 && $0 != Self.quote }.endIndex
            return nil
        }
        // `==`, `=>`, `+=` and the like are operators.
        guard let last = key.last, !last.isOne(of: "!+-*~:") else { return nil }
        guard at == line.count || !line[at].isOne(of: "=>") else { return nil }
        var pair = Pair(
            key: key.indices, value: at..<at, quote: nil, standsAlone: key.startIndex == wordStart)
        let end: Int
        if let closing = closingQuote() {
            pair.quote = line[at]
            pair.value = at + 1..<closing
            end = closing + 1
            at = end
        } else {
            let (valueEnd, bracket) = unquotedEnd(from: at)
            let endsWithMark = hasProse && valueEnd > at + 1 && line[valueEnd - 1].isOne(of: ".:")
            let endsSentence = endsWithMark && line[valueEnd - 2] != line[valueEnd - 1]
            end = endsSentence ? valueEnd - 1 : valueEnd
            pair.value = at..<end
            // Brackets may hold further pairs.
            at = bracket ?? (line.has("&", at: valueEnd) ? valueEnd + 1 : valueEnd)
        }
        if pair.quote != Self.quote && end < line.count && line[end] > 0x20 {
            pair.standsAlone = false
        }
        return pair
    }

    private func keyStart(before sign: Int) -> Int {
        // `aws:region` is a key among other pairs, but `ERROR:root:id` begins a message.
        let mayHaveColon = lastSign >= 0 && !hasProse
        var start = sign
        if start > keyFloor, line[start - 1].isOne(of: "])") {
            start = line[keyFloor..<start].lastIndex { $0.isOne(of: "[(") } ?? start
        }
        while start > keyFloor,
            Self.isKeyByte(line[start - 1]) || mayHaveColon && line[start - 1] == UInt8(ascii: ":")
        {
            let wideStart = start - WidePunctuation.byteCount
            if line[start - 1] >= 0x80 && WidePunctuation(in: line, at: wideStart) != nil { break }
            start -= 1
        }
        // Rails tags its SQL with `/*job='Mail'*/`.
        return line[start..<sign].begins("/*") ? start + 2 : start
    }

    /// Any but white space and ``"'`=,;:()[]{}<>|?&``. It tests a bit, because a branch for each
    /// class is mispredicted throughout Base64, which also ends in `=`.
    @inline(__always)
    private static func isKeyByte(_ byte: UInt8) -> Bool {
        let below64: UInt64 = 0x03FF_EC3A_0000_0000
        let below128: UInt64 = 0xC7FF_FFFE_D7FF_FFFF
        let code = UInt64(byte)
        let bits = below64 ^ ((below64 ^ below128) & (0 &- (code >> 6 & 1)))
        return ((bits &>> code) | (code >> 7)) & 1 == 1
    }

    private mutating func closingQuote() -> Int? {
        guard at < line.count else { return nil }
        if line[at] == Self.quote { return stringEnd(opening: at) }
        guard line[at] == Self.apostrophe else { return nil }
        var end = at + 1
        while end < line.count {
            if line[end] == Self.apostrophe {
                // An apostrophe within a word ends nothing, and one after `=` begins the next value.
                if end + 1 == line.count || !Bytes.isNameByte(line[end + 1]) { return end }
                if line[end - 1] == Self.equalsSign { return nil }
            }
            end += line[end] == UInt8(ascii: "\\") ? 2 : 1
        }
        return nil
    }

    /// Returns the end of a value without quotes, and its first opening bracket. Spaces within
    /// brackets belong to it.
    private mutating func unquotedEnd(from start: Int) -> (end: Int, bracket: Int?) {
        var end = start
        var depth = 0
        var bracket: Int?
        var firstSpace: Int?
        var isURL = false
        var hasAngle = false
        var hasWideBracket = false
        scan: while end < line.count && depth <= Self.depthMax {
            // Digits and small letters are most bytes. One test for them avoids a jump that cannot
            // be predicted.
            while end + 1 < line.count && Self.isPlain(line[end]) { end += 1 }
            switch Unicode.Scalar(line[end]) {
            case "\0"..." ":
                firstSpace = firstSpace ?? end
                if depth == 0 || line[end] == 0x0A { break scan }
            case "(", "[", "{":
                bracket = bracket ?? end
                depth += 1
            case ")", "]", "}":
                if depth == 0 { break scan }
                depth -= 1
            case "\"":
                guard depth > 0, let closing = stringEnd(opening: end) else { break scan }
                end = closing
            case ",", ";", "|":
                guard depth == 0 else { break }
                if endsWord(end) { break scan }
                lastSeparator = end
                if isSeparator(at: end, ofValueAt: start) { break scan }
            case "&":
                guard depth == 0 else { break }
                lastSeparator = end
                if !isURL && precedesKey(end) { break scan }
            case "/", "?": isURL = true
            case "<": hasAngle = true
            case ">": if depth == 0 && !hasAngle && endsWord(end) { break scan }
            case "\u{E3}", "\u{EF}":
                let mark = WidePunctuation(in: line, at: end)
                if mark == .opening { hasWideBracket = true }
                let endsPair = mark == .separator || mark == .closing && !hasWideBracket
                if depth == 0 && endsPair { break scan }
            default: break
            }
            end += 1
        }
        return (depth > 0 ? firstSpace ?? end : end, bracket)
    }

    @inline(__always)
    private static func isPlain(_ byte: UInt8) -> Bool {
        let aboveDigits = UInt(byte &- UInt8(ascii: "0")) &+ 16
        return min(UInt(byte &- UInt8(ascii: "a")), aboveDigits) < 26
    }

    /// False within `1,000` and within a list such as `a,b`.
    private func isSeparator(at position: Int, ofValueAt start: Int) -> Bool {
        if precedesKey(position) { return true }
        guard (line[position + 1] | 0x20).isLowercase, position > start else { return false }
        if line[position] == UInt8(ascii: ";") { return true }
        if line[start..<position].reversed().allSatisfy(Bytes.isDigit) { return true }
        // The members of a list are alike, which an ID and a word are not: `c1,retrying`.
        let following = line[(position + 1)...].prefix(while: Self.isKeyByte)
        return Bytes.isDigit(line[position - 1]) && !following.contains(where: Bytes.isDigit)
    }

    private func endsWord(_ position: Int) -> Bool {
        position + 1 == line.count || line[position + 1] <= 0x20
            || line[position + 1].isOne(of: "\",)]}>")
    }

    private func precedesKey(_ position: Int) -> Bool {
        let key = line[(position + 1)...].prefix(while: Self.isKeyByte)
        return key.first.map { $0 != UInt8(ascii: "/") } == true && line.has("=", at: key.endIndex)
    }
}
